/** Timeouts of an installation. Protocol safety depends on their ratios (P1, P3), which are checked at synthesis. */
export interface Timing {
  /** Maximum duration of one attempt at a line. Must be an integer. */
  readonly lineTimeoutSeconds: number;
  readonly leaseTtlSeconds: number;
  /** Maximum clock error of a function. Zero if all share one clock. */
  readonly skewSeconds: number;
  /** Must be an integer. Defaults to `lineTimeoutSeconds`. */
  readonly controlTimeoutSeconds?: number;
}

export const awsTiming: Timing = { lineTimeoutSeconds: 100, leaseTtlSeconds: 900, skewSeconds: 30 };
/** For the local emulator, which has one clock and an interactive user. */
export const localTiming: Timing = { lineTimeoutSeconds: 30, leaseTtlSeconds: 300, skewSeconds: 0 };
/** The smallest valid settings, for testing the ratios. Too short to run with on a busy machine. */
export const shortTiming: Timing = { lineTimeoutSeconds: 2, leaseTtlSeconds: 18, skewSeconds: 0 };

/** AWS recommends a queue visibility timeout of six times the function timeout. */
const VISIBILITY_FACTOR = 6;
/** A lease lasts this many line timeouts, so it is still valid when a message is redelivered after a crash. */
const TTL_FACTOR = 9;
/** How much longer a claim lasts than the function timeout (P1.1). */
const CLAIM_MARGIN_SECONDS = 5;
const LAMBDA_MAX_SECONDS = 900;

/** Returns the queue visibility timeout in seconds. */
export const visibilityOf = (functionTimeoutSeconds: number): number => VISIBILITY_FACTOR * functionTimeoutSeconds;

export const controlTimeoutOf = (timing: Timing): number => timing.controlTimeoutSeconds ?? timing.lineTimeoutSeconds;

/** Checks the ratios that the protocol depends on. @throws Error listing every violation. */
export function checkTiming(timing: Timing): void {
  const { lineTimeoutSeconds: line, leaseTtlSeconds: ttl, skewSeconds: skew } = timing;
  const control = controlTimeoutOf(timing);
  const problems: string[] = [];
  for (const [name, seconds] of [
    ['line', line],
    ['control', control],
  ] as const) {
    if (!Number.isInteger(seconds) || seconds < 1 || seconds > LAMBDA_MAX_SECONDS)
      problems.push(
        `the ${name} timeout is ${seconds} s; Lambda requires whole seconds from 1 to ${LAMBDA_MAX_SECONDS}`,
      );
    const claim = seconds + CLAIM_MARGIN_SECONDS + 2 * skew;
    if (visibilityOf(seconds) < claim)
      problems.push(
        `the ${name} visibility timeout of ${visibilityOf(seconds)} s is shorter than a claim (${claim} s): every redelivery would find an active claim`,
      );
  }
  if (!(skew >= 0)) problems.push(`the clock skew is ${skew} s; it must be 0 or more`);
  if (ttl < TTL_FACTOR * line)
    problems.push(
      `the lease TTL of ${ttl} s is below ${TTL_FACTOR} × the line timeout of ${line} s = ${TTL_FACTOR * line} s (P3)`,
    );
  if (ttl < 3 * control + 2 * skew)
    problems.push(
      `the lease TTL of ${ttl} s is below 3 × the control timeout of ${control} s + 2 × the skew of ${skew} s: a step could outlive its lease`,
    );
  if (problems.length > 0)
    throw new Error(`Invalid timing settings:\n${problems.map((line) => `- ${line}`).join('\n')}`);
}
