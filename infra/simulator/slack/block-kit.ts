/** Block Kit limits from docs.slack.dev/reference/block-kit. Unknown block types are rejected until their limits are added here. */
import { type Json, objectOf } from '../kit/message.ts';

export function validateBlocks(blocks: unknown): string[] {
  if (!Array.isArray(blocks)) return ['blocks must be a list'];
  const ids = blocks.flatMap((block) => objectOf(block)?.['block_id'] ?? []);
  return [
    ...(blocks.length > 50 ? [`${blocks.length} blocks, at most 50`] : []),
    ...(blocks.length === 0 ? ['no blocks'] : []),
    ...(new Set(ids).size < ids.length ? ['two blocks have one block_id'] : []),
    ...(textOf(blocks).length > 13_000 ? ['msg_blocks_too_long'] : []),
    ...blocks.flatMap((block, at) =>
      validateBlock(objectOf(block) ?? {}).map((complaint) => `/blocks/${at}: ${complaint}`),
    ),
  ];
}

function validateBlock(block: Json): string[] {
  const id = within('block_id', block['block_id'], 1, 255, true);
  const type = String(block['type']);
  if (!['section', 'context', 'actions'].includes(type)) return [`unsupported type ${type}`];
  const common = [...id, ...only(block, ['type', 'block_id', type === 'section' ? 'text' : 'elements'])];
  const markup = (name: string, value: unknown): string[] => text(name, value, 3000, ['mrkdwn', 'plain_text']);
  if (type === 'section') return [...common, ...markup('text', block['text'])];
  const elements = listOf(block['elements']);
  if (type === 'context')
    return [...common, ...size('elements', elements, 10), ...elements.flatMap((each) => markup('element', each))];
  const actions = elements.map((each) => objectOf(each)?.['action_id']);
  return [
    ...common,
    ...size('elements', elements, 25),
    ...(new Set(actions).size < actions.length ? ['two elements have one action_id'] : []),
    ...elements.flatMap((each) => validateButton(objectOf(each) ?? {})),
  ];
}

function validateButton(button: Json): string[] {
  const style = button['style'];
  return [
    ...only(button, ['type', 'action_id', 'text', 'value', 'style', 'confirm']),
    ...(button['type'] === 'button' ? [] : [`unsupported element ${String(button['type'])}`]),
    ...within('action_id', button['action_id'], 1, 255),
    ...text('button', button['text'], 75, ['plain_text']),
    ...within('value', button['value'], 1, 2000, true),
    ...(style === undefined || style === 'primary' || style === 'danger' ? [] : [`style ${String(style)}`]),
    ...(button['confirm'] === undefined ? [] : validateConfirm(objectOf(button['confirm']) ?? {})),
  ];
}

function validateConfirm(confirm: Json): string[] {
  return [
    ...only(confirm, ['title', 'text', 'confirm', 'deny', 'style']),
    ...text('confirm title', confirm['title'], 100, ['plain_text']),
    ...text('confirm text', confirm['text'], 300, ['plain_text', 'mrkdwn']),
    ...text('confirm button', confirm['confirm'], 30, ['plain_text']),
    ...text('deny button', confirm['deny'], 30, ['plain_text']),
  ];
}

function text(name: string, value: unknown, longest: number, types: readonly string[]): string[] {
  const found = objectOf(value);
  const type = found?.['type'];
  if (!found || !types.includes(String(type))) return [`${name}: a text of ${types.join(' or ')} is missing`];
  const allowed = type === 'mrkdwn' ? ['type', 'text', 'verbatim'] : ['type', 'text', 'emoji'];
  return [...only(found, allowed), ...within(name, found['text'], 1, longest)];
}

function within(name: string, value: unknown, least: number, most: number, optional = false): string[] {
  if (value === undefined && optional) return [];
  if (typeof value !== 'string') return [`${name} is no text`];
  return value.length < least || value.length > most
    ? [`${name} has ${value.length} characters, ${least} to ${most} are taken`]
    : [];
}

const size = (name: string, list: readonly unknown[], most: number): string[] =>
  list.length === 0 || list.length > most ? [`${name}: ${list.length}, 1 to ${most} are taken`] : [];

const only = (object: Json, names: readonly string[]): string[] =>
  Object.keys(object).flatMap((name) => (names.includes(name) ? [] : [`unknown field ${name}`]));

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** Concatenates all text in a message. */
export const textOf = (blocks: unknown): string => {
  if (typeof blocks === 'string') return '';
  if (Array.isArray(blocks)) return blocks.map(textOf).join('\n');
  const object = objectOf(blocks);
  if (!object) return '';
  return Object.entries(object)
    .map(([name, value]) => (name === 'text' && typeof value === 'string' ? value : textOf(value)))
    .filter((each) => each !== '')
    .join('\n');
};
