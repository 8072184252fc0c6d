import type { Row } from '../bench/row.ts';

/** A load test that reports progress and returns result rows. */
export interface Part {
  readonly about: string;
  readonly measure: (tell: (line: string) => void) => Promise<Row[]>;
}
