import { z } from 'zod';

export const variableNamePattern = /^[A-Za-z_][A-Za-z0-9_]{0,127}$/;
/** `<line>.<output>`. Whether the plan has them is checked later. */
export const outputReferencePattern = /^[\w-]{1,128}\.[\w.-]{1,128}$/;
export const maxExecVariables = 50;

/** What the `exec` command asks for. It holds no secret. */
export const execRequest = z.strictObject({
  variables: z
    .array(
      z.strictObject({ name: z.string().regex(variableNamePattern), from: z.string().regex(outputReferencePattern) }),
    )
    .min(1)
    .max(maxExecVariables),
  /** For the log: the program's name as the CLI reports it, without its arguments. */
  program: z.string().min(1).max(255),
  /** The X25519 key to encrypt the values to, in base64url. Its private key exists only in the CLI's memory. */
  publicKey: z.string().regex(/^[\w-]{43}$/),
});
export type ExecRequest = z.infer<typeof execRequest>;
