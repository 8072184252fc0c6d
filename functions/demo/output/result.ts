import type { Kind } from './prices.ts';
import type { Requests } from './requests.ts';

/** An external event and Lockkeeper's response. */
export interface Step {
  readonly outside: string;
  readonly lockkeeper: string;
}

export interface RunSummary {
  readonly id: string;
  readonly kind: string;
  readonly status: string;
  readonly note?: string;
}

/** `problem` describes the failed check. */
export interface ChapterResult {
  readonly name: string;
  readonly title: string;
  readonly ok: boolean;
  readonly problem?: string;
  readonly steps: readonly Step[];
  readonly runs: readonly RunSummary[];
  /** Write requests to Neon, Vercel or Clerk. */
  readonly providerWrites: number;
  /** The chapter's range in the simulator's request log, start exclusive (`GET /_control/requests?since=`). */
  readonly log: readonly [number, number];
  readonly aws: Requests;
  readonly seconds: number;
}

/** The output of `--json`. `--keep` adds `kept` (see `keep.ts`). */
export interface DemoResult {
  readonly format: 1;
  readonly ok: boolean;
  readonly problem?: string;
  readonly chapters: readonly ChapterResult[];
  /** Chapters that were skipped on this machine. */
  readonly untold: readonly { readonly name: string; readonly title: string; readonly why: string }[];
  /** The final checks that passed. */
  readonly proven: readonly string[];
  readonly total: {
    /** The checks that passed, in the chapters and after them. */
    readonly checks: number;
    readonly providerWrites: number;
    readonly aws: Requests;
    readonly seconds: number;
  };
  readonly cost: {
    readonly dollars: number;
    readonly prices: { readonly asOf: string; readonly region: string } & Readonly<Record<Kind, number>>;
  };
}
