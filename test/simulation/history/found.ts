/** Shrunk histories that once broke a rule. They list their steps, so a change to the generator does not affect them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from './model/generate.ts';
import type { VariantName } from './variants.ts';

export interface Found extends History {
  readonly file: string;
  readonly on: VariantName;
  readonly broke: string;
}

const folder = join(import.meta.dirname, 'found');

export const foundOn = (variant: VariantName): Found[] =>
  readdirSync(folder)
    .map((file): Found => ({ file, ...JSON.parse(readFileSync(join(folder, file), 'utf8')) }))
    .filter(({ on }) => on === variant);
