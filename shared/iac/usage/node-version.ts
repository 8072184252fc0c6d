/** The major versions of Node.js that a folder's files ask for. */
import { isPlainMap, tryParseObject } from '../../json/json-value.ts';

/** In a command line's `setup_env`, this selects the repository's Node.js. Other lines keep the machine's. */
export const nodeSwitch = { name: 'LOCKKEEPER_NODE_VERSION', value: 'auto' } as const;

export interface WantedNode {
  readonly file: string;
  /** As in `18.17.0` or `^20 || >=22`. */
  readonly range: string;
}

type ReadFile = (name: string) => string | undefined;

const ltsNames: Readonly<Record<string, string>> = {
  'lts/erbium': '12',
  'lts/fermium': '14',
  'lts/gallium': '16',
  'lts/hydrogen': '18',
  'lts/iron': '20',
  'lts/jod': '22',
  'lts/krypton': '24',
};

const versionFiles = {
  '.nvmrc': /^ *(v?\d[\d.x]*|lts\/\w+)/m,
  '.node-version': /^ *(v?\d[\d.x]*|lts\/\w+)/m,
  '.tool-versions': /^node(?:js)?[ \t]+(v?\d[\d.]*)/m,
};

/** A version file wins over `engines`. @param folders nearest first. */
export function wantedNode(folders: readonly ReadFile[]): WantedNode | undefined {
  const named = folders.flatMap((read) =>
    Object.entries(versionFiles).map(([file, pattern]) => {
      const text = pattern.exec(read(file) ?? '')?.[1] ?? '';
      return { file, range: ltsNames[text.toLowerCase()] ?? text };
    }),
  );
  const ranges = folders.map((read) => {
    const engines = tryParseObject(read('package.json') ?? '')?.['engines'];
    return {
      file: 'package.json',
      range: isPlainMap(engines) && typeof engines['node'] === 'string' ? engines['node'] : '',
    };
  });
  return [...named, ...ranges].find(({ range }) => /^(?=.*\d)[\d.vxX*<>=~^| -]{1,100}$/.test(range));
}

/** Whether the range has any release of this major version. */
export const allowsMajor = (range: string, major: number): boolean =>
  range.split('||').some((choice) =>
    [...choice.replace(/(\S+) - /, '>=$1 <=').matchAll(/([<>]=?)? *v?(\d+)(\.[\d.]*)?/g)].every(
      ([, operator, first, rest = '']) => {
        const bound = Number(first);
        if (major !== bound) return operator?.startsWith(major > bound ? '>' : '<') ?? false;
        if (operator === '<') return /[1-9]/.test(rest);
        return operator !== '>' || /\d/.test(rest);
      },
    ),
  );
