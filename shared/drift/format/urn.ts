/** `urn:pulumi:<stack>::<project>::<parent type>$…$<type>::<name>`. A stack's or a resource's name may hold dots, the name colons too. */
const urnForm = /^urn:[^:]+:((?:(?!::).)+)::((?:(?!::).)+)::((?:(?!::).)+)::(.+)$/s;

export interface Urn {
  readonly stack: string;
  readonly project: string;
  /** The type prefixed with its parent types, separated by `$`. */
  readonly qualifiedType: string;
  readonly type: string;
  readonly name: string;
}

/** Returns undefined for an invalid URN. */
export function urnParts(urn: string): Urn | undefined {
  const [, stack, project, qualifiedType, name] = urnForm.exec(urn) ?? [];
  if (stack === undefined || project === undefined || qualifiedType === undefined || name === undefined)
    return undefined;
  return { stack, project, qualifiedType, type: qualifiedType.slice(qualifiedType.lastIndexOf('$') + 1), name };
}

/** Returns the graph node `<member>/<qualified type>::<name>`. Providers and the root stack have none. */
export function urnNode(member: string, urn: string): string | undefined {
  const parts = urnParts(urn);
  if (parts === undefined || parts.type === 'pulumi:pulumi:Stack' || parts.type.startsWith('pulumi:providers:'))
    return undefined;
  return `${member}/${parts.qualifiedType}::${parts.name}`;
}
