/** Slack cards and pull request comments as lines of plain text. */
import type { Message } from '../../../infra/simulator/slack/state.ts';

interface Block {
  readonly type: string;
  readonly text?: string | Block;
  readonly elements?: readonly Block[];
  readonly fields?: readonly Block[];
}

function textOf({ type, text, elements = [], fields = [] }: Block): string {
  const own = typeof text === 'object' ? textOf(text) : text;
  if (type === 'button') return `[ ${own} ]`;
  const parts = [own, ...fields.map(textOf), elements.map(textOf).join(type === 'actions' ? ' ' : '')];
  return parts.filter(Boolean).join('\n');
}

const linesOf = (text: string): string[] =>
  text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('```'));

export function cardLines({ blocks }: Message): string[] {
  const text = (blocks as Block[]).map(textOf).join('\n');
  return linesOf(text.replace(/<[^<>|]+\|([^<>]+)>/g, '$1'));
}

export const commentLines = (body: string): string[] =>
  linesOf(
    body
      .replace(/<!--.*?-->|<\/?(?:details|summary|sub|code|b)(?: open)?>/gs, '')
      .replace(/\[([^\]]+)\]\(http[^)]+\)/g, '$1'),
  );

/** A Slack card's heading, changes and buttons, without markup. */
export const cardExcerpt = (card: Message): string[] =>
  cardLines(card)
    .filter((line, at) => at === 0 || /^(➕|\s|\[ )/.test(line))
    .map((line) => line.replace(/[*`]|_(?=\()|(?<=\))_/g, ''));
