import type { ChatBlock } from '../../ports/chat.ts';

/** Slack's size limits. See docs.slack.dev/reference/block-kit. */
export const limits = { sectionText: 3000, blocks: 50, confirmText: 300, fallback: 4000 } as const;

const text = (mrkdwn: string) => ({ type: 'mrkdwn', text: mrkdwn, verbatim: true });
const plainText = (label: string) => ({ type: 'plain_text', text: label, emoji: false });

export const section = (mrkdwn: string, id?: string): ChatBlock => ({
  type: 'section',
  ...(id === undefined ? {} : { block_id: id }),
  text: text(mrkdwn),
});

/** A block of small print, with one element per part. */
export const context = (...parts: string[]): ChatBlock => ({ type: 'context', elements: parts.map(text) });

export const actions = (id: string, ...elements: object[]): ChatBlock => ({ type: 'actions', block_id: id, elements });

export interface Button {
  readonly id: string;
  readonly label: string;
  readonly value: string;
  readonly style: 'primary' | 'danger';
  /** A confirmation dialog shown before the click is sent. */
  readonly confirm?: { readonly title: string; readonly text: string; readonly yes: string; readonly no: string };
}

export function button({ id, label, value, style, confirm }: Button): object {
  const dialog = confirm && {
    title: plainText(confirm.title),
    text: plainText(confirm.text),
    confirm: plainText(confirm.yes),
    deny: plainText(confirm.no),
    style: 'danger',
  };
  return {
    type: 'button',
    action_id: id,
    text: plainText(label),
    value,
    style,
    ...(dialog ? { confirm: dialog } : {}),
  };
}

/** The leading rows that fit in `room` characters, up to `most` rows. */
export function rowsThatFit(rows: readonly string[], most: number, room: number): readonly string[] {
  let left = room;
  const over = rows.findIndex((row, at) => {
    left -= row.length + 1;
    return at >= most || left < 0;
  });
  return over < 0 ? rows : rows.slice(0, over);
}

/** Packs rows into as few sections as possible without splitting a row. */
export function sections(rows: readonly string[]): ChatBlock[] {
  const texts: string[] = [];
  for (const row of rows) {
    const last = texts.at(-1);
    if (last !== undefined && last.length + 1 + row.length <= limits.sectionText)
      texts[texts.length - 1] = `${last}\n${row}`;
    else texts.push(row);
  }
  return texts.map((one) => section(one));
}
