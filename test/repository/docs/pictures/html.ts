/** Draws a comment and a Slack message as plain HTML. The text is the product's; the layout only resembles the hosts'. */
import { marked } from 'marked';

const style = `
  body { margin: 0; font: 15px/1.45 'Liberation Sans', Arial, sans-serif; color: #1c2128; background: #fff }
  main { border: 1px solid #c8ced6; padding: 0 18px 6px }
  header { margin: 0 -18px; padding: 9px 18px; background: #eef1f5; border-bottom: 1px solid #c8ced6 }
  h1, h2, h3, h4, p, pre, table, ul, details { margin: 10px 0 }
  h1, h2, h3 { font-size: 18px }
  code { font: 13px 'Liberation Mono', monospace; background: #eef1f5; padding: 1px 4px; border-radius: 3px }
  pre { background: #eef1f5; padding: 8px; white-space: pre-wrap }
  pre code { padding: 0 }
  table { border-collapse: collapse }
  th, td { border: 1px solid #c8ced6; padding: 4px 10px; text-align: left }
  a { color: #1f55c8; text-decoration: none }
  small { color: #566070; margin-right: 12px }
  button { font: inherit; font-weight: bold; color: #fff; border: 0; border-radius: 4px; padding: 6px 14px; margin-right: 8px }
  .primary { background: #1d7044 }
  .danger { background: #b3293a }
`;

const frame = (where: string, body: string): string =>
  `<!doctype html><meta charset="utf-8"><style>${style}</style><main><header><b>Lockkeeper</b> ${where}</header>${body}</main>`;

export const commentHtml = (markdown: string): string =>
  frame('commented on the pull request', marked.parse(markdown, { async: false }));

interface Text {
  readonly text: string;
}

/** The blocks that shared/render/slack/block-kit.ts builds. */
type Block =
  | { readonly type: 'section'; readonly text: Text }
  | { readonly type: 'context'; readonly elements: readonly Text[] }
  | { readonly type: 'actions'; readonly elements: readonly { readonly text: Text; readonly style: string }[] };

/** Slack's mrkdwn already escapes `&`, `<` and `>`, so every `<` starts a link, a date or a mention. */
const inline = ({ text }: Text, names: Readonly<Record<string, string>>): string =>
  text
    .replaceAll(/<([^|>]+)(?:\|([^>]+))?>/g, (_, target: string, label = `@${names[target.replace(/^.*[@^]/, '')]}`) =>
      target.startsWith('!date') ? label : `<a>${label}</a>`,
    )
    .replaceAll(/`([^`]+)`/g, '<code>$1</code>')
    .replaceAll(/\*(?!\u200B)([^*\n]+)\*/g, '<b>$1</b>')
    .replaceAll(/(?<!\S)_(?!\u200B)([^_\n]+)_/g, '<i>$1</i>')
    .replaceAll(/(?<=^| ) /gm, '&nbsp;')
    .replaceAll('\n', '<br>');

/** @param names what Slack shows for each user's or group's id. */
export function slackHtml(blocks: readonly unknown[], names: Readonly<Record<string, string>>): string {
  const draw = (block: Block): string => {
    if (block.type === 'section') return inline(block.text, names);
    if (block.type === 'context') return block.elements.map((one) => `<small>${inline(one, names)}</small>`).join('');
    return block.elements.map(({ text, style }) => `<button class="${style}">${text.text}</button>`).join('');
  };
  return frame('posted in #releases', (blocks as readonly Block[]).map((block) => `<p>${draw(block)}</p>`).join(''));
}
