import { describe, expect, it } from 'vitest';
import { createToolLog } from './tool-log.ts';

const newLog = () =>
  createToolLog({
    mask: ['CANARY-masked'],
    variables: { key: 'CANARY-variable', plain: 'eu-central-1' },
    secretVariables: ['key'],
  });

describe('the tool log', () => {
  it('masks secrets registered before or after the text (I1)', () => {
    const log = newLog();
    log.append('CANARY-masked and CANARY-variable and CANARY-later in eu-central-1');
    log.addSecret({ deep: ['CANARY-later'] });
    expect(log.text()).toBe('[REDACTED] and [REDACTED] and [REDACTED] in eu-central-1');
    expect(log.mask('CANARY-later')).not.toContain('CANARY');
  });

  it('masks a wrapped secret whose lines have a prefix', () => {
    const log = newLog();
    const secret = Array.from({ length: 12 }, (_, at) => `CANARY${at + 100}`).join('');
    log.addSecret(secret);
    for (const line of btoa(secret).match(/.{36}/g) ?? []) log.append(`[log] ${line}`);
    expect(log.text().split('\n')).toEqual(Array(4).fill('[log] [REDACTED]'));
  });

  it('keeps the start and end of long output', () => {
    const log = newLog();
    for (let count = 0; count < 100_000; count += 1) log.append(`line ${count}`);
    const lines = log.text().split('\n');
    expect([lines[0], lines.at(-1)]).toEqual(['line 0', 'line 99999']);
    expect(lines.join('\n').length).toBeLessThan(400 * 1024);
    const numbers = lines.flatMap((line) => /^line (\d+)$/.exec(line)?.[1] ?? []).map(Number);
    expect(numbers).toEqual([...numbers].sort((a, b) => a - b));
    expect(lines.filter((line) => line.startsWith('…'))).toEqual([`… ${100_000 - numbers.length} more …`]);
  });

  it('accepts a single very long line', () => {
    const log = newLog();
    log.append('x'.repeat(50 * 1024 * 1024));
    log.append('the end');
    expect(log.text().endsWith('the end')).toBe(true);
    expect(log.text().length).toBeLessThan(400 * 1024);
  });
});
