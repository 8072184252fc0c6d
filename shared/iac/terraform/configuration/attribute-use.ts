import type { AttributeUse } from '../../../drift/readers/refresh/refreshed.ts';
import { type Block, blocksOf, constantOf, type Expression, mergeBodies, namesOf } from '../../hcl/syntax.ts';

/** @param blocks a resource's block and its overrides. In JSON syntax, a provider's nested blocks are attributes. */
export function attributeUse(blocks: readonly Block[], name: string): AttributeUse {
  if (blocks.length === 0) return 'unknown';
  const body = mergeBodies(blocks);
  const ignored = blocksOf(body, 'lifecycle').flatMap(({ attributes }) => ignoredBy(attributes.get('ignore_changes')));
  if (ignored.includes(name) || ignored.includes('all')) return 'ignores';
  const value = body.attributes.get(name);
  const isSet =
    (value !== undefined && !(value.kind === 'literal' && value.text === 'null')) ||
    blocksOf(body, name).length + blocksOf(body, 'dynamic', name).length > 0;
  return isSet ? 'sets' : 'omits';
}

/** The attribute that each entry starts with. The JSON syntax and Terraform 0.11 quote the entries. */
const ignoredBy = (value: Expression | undefined): (string | undefined)[] =>
  (value?.kind === 'list' ? value.items : [value]).map(
    (entry) => namesOf(entry)[0] ?? constantOf(entry)?.split(/\W/, 1)[0],
  );
