import { describe, expect, test } from 'vitest';
import { codec } from './codec.ts';

interface Part {
  readonly size?: number;
}
interface Whole {
  readonly id: string;
  readonly title?: string;
  readonly parts?: readonly Part[];
  readonly first?: Part | null;
}

const part = codec<Part>({ size: 'big' });
const whole = codec<Whole>({ title: 'called', parts: part, first: ['head', part] });

describe('codec', () => {
  test('renames fields, also in nested records and lists', () => {
    const stored = { id: 'a', called: 'x', parts: [{ big: 1 }, {}], head: { big: 2 } };
    const value = { id: 'a', title: 'x', parts: [{ size: 1 }, {}], first: { size: 2 } };
    expect(whole.decode(stored)).toStrictEqual(value);
    expect(whole.encode(value)).toStrictEqual(stored);
  });

  test('keeps unknown attributes and the order of keys', () => {
    const text = '{"later":{"called":1},"called":"x","__proto__":1,"parts":[{"z":0,"big":1,"a":2}],"id":"a"}';
    expect(JSON.stringify(whole.encode(whole.decode(JSON.parse(text))))).toBe(text);
  });

  test('leaves null, undefined and values of the wrong type to the reader', () => {
    expect(whole.encode({ title: undefined, first: null })).toStrictEqual({ called: undefined, head: null });
    expect(whole.decode({ parts: 'damaged', head: 7 })).toStrictEqual({ parts: 'damaged', first: 7 });
  });

  test('names the stored attribute of a field', () => {
    expect((['id', 'title', 'parts', 'first'] as const).map(whole.attribute)).toEqual([
      'id',
      'called',
      'parts',
      'head',
    ]);
  });
});
