/**
 * Finds pieces from anywhere in a secret. A program that wraps one and puts other text between the lines leaves such pieces, while the
 * scanner finds only a secret's start and end. This needs the whole text, and also hides more of what merely resembles a secret.
 */
import { type DecodedView, decodeView, identityView } from './decoded-view.ts';
import { decodingsOf } from './decodings.ts';
import { base64Forms, hexForm } from './encodings.ts';
import { fragmentLength } from './forms.ts';
import { joinSpans, type Span } from './matcher.ts';
import { secretParts } from './secret-parts.ts';

/** One encoding of a secret, and the length from which a piece of it counts. */
interface Source {
  readonly text: string;
  readonly least: number;
}

interface Block {
  readonly source: Source;
  readonly offset: number;
}

/** Every piece covers a whole block of its source. */
const blockLength = fragmentLength / 2;
/** Bounds the work on a repetitive secret. */
const maxEqualBlocks = 8;

/** What 16 bytes determine, at the worst alignment. */
const leastInBase64 = 20;

/** As in a hex dump. */
const hexSeparator = /(?<=[0-9a-f]{2})[\s:-]+(?=[0-9a-f]{2})/gi;
const colour = /\p{Cc}\[[\d;]*[mK]/gu;
const host = /^\W{0,3}(?:https?:\/\/)?[a-z\d-]+(?:\.[a-z\d-]+)+(?::\d+)?(?:\/[a-z_]*)?\W?$/;

const sourcesOf = (secret: string): Source[] => [
  { text: secret, least: fragmentLength },
  ...[...new Set(base64Forms(secret))].map((text) => ({ text, least: leastInBase64 })),
  ...[hexForm(secret), hexForm(secret).toUpperCase()].map((text) => ({ text, least: fragmentLength * 2 })),
];

const isLong = (secret: string): boolean => secret.length > fragmentLength;

/** For one text and any number of secrets. */
export function pieceSpans(text: string, secrets: Iterable<string>): Span[] {
  const long = [...secrets].filter(isLong);
  if (long.length === 0 || text.length < fragmentLength) return [];
  const views = viewsOf(text);
  const present = new Set<string>();
  for (const view of views)
    for (let at = 0; at + blockLength <= view.text.length; at++) present.add(view.text.slice(at, at + blockLength));
  return spansIn(
    views,
    blocksOf(long, (block) => present.has(block)),
  );
}

/** For many texts that people must review, and a few secrets. Only their {@link secretParts} count. */
export function createPieceFinder(secrets: Iterable<string>): (text: string) => Span[] {
  const blocks = blocksOf([...secrets].flatMap(secretParts).filter(isLong), () => true);
  return (text) => (blocks.size === 0 || text.length < fragmentLength ? [] : spansIn(viewsOf(text), blocks));
}

const viewsOf = (text: string): DecodedView[] => [
  ...decodingsOf(text).flatMap(({ view, joined }) => (joined ? [] : [view])),
  ...[hexSeparator, colour].flatMap((pattern) => decodeView(identityView(text), pattern, () => '') ?? []),
];

const spansIn = (views: readonly DecodedView[], blocks: ReadonlyMap<string, readonly Block[]>): Span[] =>
  joinSpans(
    views.flatMap((view) =>
      piecesIn(view.text, blocks).map(({ start, end }) => ({ start: view.startOf(start), end: view.endOf(end - 1) })),
    ),
  );

function blocksOf(secrets: readonly string[], isWanted: (block: string) => boolean): Map<string, Block[]> {
  const blocks = new Map<string, Block[]>();
  for (const source of secrets.flatMap(sourcesOf))
    for (let offset = 0; offset + blockLength <= source.text.length; offset += blockLength) {
      const block = source.text.slice(offset, offset + blockLength);
      if (!isWanted(block)) continue;
      const equal = blocks.get(block) ?? [];
      if (equal.length < maxEqualBlocks) blocks.set(block, [...equal, { source, offset }]);
    }
  return blocks;
}

function piecesIn(text: string, blocks: ReadonlyMap<string, readonly Block[]>): Span[] {
  const found: Span[] = [];
  for (let at = 0; blocks.size > 0 && at + blockLength <= text.length; at++) {
    let next = at;
    for (const { source, offset } of blocks.get(text.slice(at, at + blockLength)) ?? []) {
      const shift = offset - at;
      const isEqual = (place: number): boolean =>
        text[place] !== undefined && text[place] === source.text[place + shift];
      let [start, end] = [at, at + blockLength];
      while (isEqual(start - 1)) start -= 1;
      while (isEqual(end)) end += 1;
      if (isPiece(text, { start, end }, source, shift)) found.push({ start, end });
      next = Math.max(next, end - 2 * fragmentLength);
    }
    at = next;
  }
  return found;
}

/** The host of a connection string stays visible, because errors name it. */
function isPiece(text: string, { start, end }: Span, source: Source, shift: number): boolean {
  const piece = text.slice(start, end);
  if (piece.trim().length < source.least) return false;
  const cutsWord = (at: number): boolean => /^\w\w$/.test(source.text.slice(at + shift - 1, at + shift + 1));
  return cutsWord(start) || cutsWord(end) || !host.test(piece);
}
