import { type AttributePath, formatAttributePath, parseAttributePath } from '../../../json/attribute-path.ts';
import { matchesGlob } from '../../../text/name-glob.ts';

/** Attributes whose values may be shown: a resource type and a path, including everything below the path. `*` matches any characters. */
export interface ShowPattern {
  readonly type: string;
  readonly segments: AttributePath;
  /** Steps of `segments` in which `*` is a wildcard. In a quoted key, as in `routes["/*"]`, it is not. */
  readonly wildcards?: readonly string[];
}

/** Parses `aws_instance#tags.Name`, `aws_*#ingress[*].cidr_blocks` or `*`. Undefined for anything else. */
export function parseShowPattern(text: string): ShowPattern | undefined {
  const [, type, path] = /^([^\s\p{Cc}#]+)#(.*)$/su.exec(text === '*' ? '*#*' : text) ?? [];
  // Only a key in brackets may hold another `#`.
  if (type === undefined || path === undefined || path.replace(/\[.*\]/s, '').includes('#')) return undefined;
  const segments = parseAttributePath(
    path.replace(/"(?:[^"\\]|\\.)*"|\[\*\]/g, (part) => (part === '[*]' ? '.*' : part)),
  );
  if (segments === undefined) return undefined;
  const wildcards = segments.map(String).filter((step) => step.includes('*') && !path.includes(JSON.stringify(step)));
  return { type, segments, ...(wildcards.length === 0 ? {} : { wildcards }) };
}

export const formatShowPattern = ({ type, segments }: ShowPattern): string =>
  `${type}#${formatAttributePath(segments)}`;

/** Whether an entry applies to resources of this type. */
export const coversType = (entry: ShowPattern, type: string | undefined): boolean =>
  type !== undefined && matchesGlob(entry.type, type);

/** Whether `list` allows showing the value at this path, directly or through an ancestor. */
export const mayShow = (list: readonly ShowPattern[], type: string | undefined, segments: AttributePath): boolean =>
  list.some((entry) => coversType(entry, type) && coversPath(entry, segments));

const coversPath = ({ segments: listed, wildcards = [] }: ShowPattern, segments: AttributePath): boolean =>
  listed.length <= segments.length &&
  listed
    .map(String)
    .every((step, index) =>
      wildcards.includes(step) ? matchesGlob(step, String(segments[index])) : step === String(segments[index]),
    );
