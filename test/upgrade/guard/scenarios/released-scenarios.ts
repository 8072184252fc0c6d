import { cpSync, existsSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { replaceFile } from '../../../../shared/platform/write-file.ts';
import { builtOnce } from '../../../e2e/built-once.ts';
import { releaseTree } from '../release-tree.ts';
import type { Release } from '../releases.ts';
import { type Player, playerIn, recorderFolder } from './player.ts';
import type { Recording } from './recorder.ts';

export interface ReleasedScenarios {
  /** Sorted paths, relative to the release's scenarios folder. */
  readonly files: readonly string[];
  /** Plays one with the release's harness and product, or reads the cache. @throws Error if it misses its own expectations. */
  released(file: string): Promise<Recording>;
  /** Plays one with another product. */
  playWith(player: Player, file: string): Promise<Recording>;
  stop(): void;
}

interface WrittenStep {
  readonly expect?: unknown;
  readonly meanwhile?: { readonly do: readonly WrittenStep[] };
  readonly editDashboard?: { readonly from: string };
}

const cacheFolder = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'lockkeeper', 'guard');

export async function releasedScenarios(release: Release): Promise<ReleasedScenarios> {
  const tree = await releaseTree(release);
  const recorder = join(tree, recorderFolder);
  await builtOnce(`recorder-${release.commit}`, async () => lendRecorder(recorder, release));
  const sources = ['recorder.ts', 'public-json.ts'].map((name) => readFileSync(join(recorder, name), 'utf8'));
  const cache = join(cacheFolder, `${release.commit}-${sha256(sources.join()).slice(0, 12)}`);
  const [folder, recordings] = [join(tree, 'test/scenarios'), join(tree, 'test/recordings')];
  const text = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const read = (file: string): { steps: WrittenStep[] } => parse(text(file), { merge: true });
  const own = playerIn(tree);
  return {
    files: globSync('**/*.yaml', { cwd: folder, exclude: ['decisions/table.yaml'] }).sort(),
    async released(file) {
      const cached = join(cache, `${file}.json`);
      if (existsSync(cached)) return JSON.parse(readFileSync(cached, 'utf8'));
      const recording = await own.play({ scenario: read(file), recordings });
      const problems = [recording.error ?? [], ...recording.steps.map(({ wrong }) => wrong)].flat();
      if (problems.length > 0) throw new Error(`${release.version} fails its own ${file}:\n${problems.join('\n')}`);
      mkdirSync(dirname(cached), { recursive: true });
      replaceFile(cached, JSON.stringify(recording));
      return recording;
    },
    playWith(player, file) {
      const scenario = read(file);
      return player.play({ scenario: { ...scenario, steps: scenario.steps.map(withoutWording) }, recordings });
    },
    stop: own.stop,
  };
}

/** A release has its own recorder, unless it is older than the guard. */
function lendRecorder(folder: string, { version }: Release): void {
  if (existsSync(join(folder, 'recorder.ts'))) return;
  cpSync(join(import.meta.dirname, 'recorder.ts'), join(folder, 'recorder.ts'));
  cpSync(join(import.meta.dirname, `public-json-${version}.txt`), join(folder, 'public-json.ts'));
}

/** Drops the expectations, and finds a checkbox by its marker instead of its bold label. */
function withoutWording({ expect: _expect, meanwhile, editDashboard: edit, ...step }: WrittenStep): WrittenStep {
  const marker = (_label: string, box: string): string => `.*lockkeeper:${box.toLowerCase()}`;
  return {
    ...step,
    ...(meanwhile && { meanwhile: { ...meanwhile, do: meanwhile.do.map(withoutWording) } }),
    ...(edit && { editDashboard: { ...edit, from: edit.from.replace(/\\\*\\\*(\w+)\\\*\\\*/, marker) } }),
  };
}
