import type { Code } from '../errors/codes.ts';

/** A YAML file type's display name, size limit and error codes. */
export interface FileKind {
  /** For example, `plan file`. */
  readonly noun: string;
  readonly maxBytes: number;
  readonly codes: {
    /** Invalid or unsupported YAML. */
    readonly syntax: Code;
    /** Valid YAML that violates the file's schema. */
    readonly shape: Code;
    /** The file exceeds `maxBytes` or the alias expansion limit. */
    readonly size: Code;
  };
}
