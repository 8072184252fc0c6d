import { z } from 'zod';
import type {
  CliRoute,
  DecideRequest,
  OutputsRequest,
  RetireRequest,
  RunRequest,
} from '../../../../events/cli-request.ts';
import { repeatUntil } from '../../../../shared/async/retry.ts';
import type { Advice } from '../../../../shared/errors/advice.ts';
import { codes } from '../../../../shared/errors/codes.ts';
import {
  codedError,
  LockkeeperError,
  ownAdviceOf,
  type Problem,
  withAdvice,
  withHint,
} from '../../../../shared/errors/error.ts';
import { tryParseJson } from '../../../../shared/json/json-value.ts';
import { runRequestCodec } from '../../../../shared/model/event/codec.ts';
import type { Clock } from '../../../../shared/ports/clock.ts';

/** The IAM-authenticated routes through which the CLI makes every change to an installation. Each returns the parsed response. */
export interface InstallationApi {
  run(request: RunRequest): Promise<unknown>;
  decide(request: DecideRequest): Promise<unknown>;
  retire(request: RetireRequest): Promise<unknown>;
  exec(request: OutputsRequest): Promise<unknown>;
}

/** One HTTP attempt. Status 0: there was no response, and `body` says why. */
export type Post = (route: CliRoute, body: string) => Promise<{ readonly statusCode: number; readonly body: string }>;

const attempts = 5;
const refusal = z.object({
  problem: z.object({
    code: z.string(),
    message: z.string(),
    hint: z.string().optional(),
    /** The same advice as data, so that its commands get the user's flags. */
    advice: z.array(z.union([z.string(), z.looseObject({ verb: z.string() })])).optional(),
  }),
});

/** Every request is idempotent, so throttling, server errors and lost responses are retried with the same body. */
export function createInstallationApi(post: Post, clock: Pick<Clock, 'sleep'>): InstallationApi {
  const pause = (attempt: number) => clock.sleep(125 * 2 ** attempt * (1 + Math.random()));
  async function send(route: CliRoute, request: object): Promise<unknown> {
    const response = await repeatUntil(
      () => post(route, JSON.stringify(request)),
      ({ statusCode }) => !isTransient(statusCode),
      { attempts, pause },
    );
    const result = tryParseJson(response.body);
    if (response.statusCode === 200 && result !== undefined) return result;
    throw failure(route, response, refusal.safeParse(result).data?.problem);
  }
  return {
    run: (request) => send('run', runRequestCodec.encode(request)),
    decide: (request) => send('decide', request),
    retire: (request) => send('retire', request),
    exec: (request) => send('exec', request),
  };
}

const policyNames: Readonly<Record<CliRoute, string>> = {
  run: 'Run',
  decide: 'Decide',
  retire: 'Retire',
  exec: 'Exec',
};

export const isTransient = (status: number): boolean => status === 0 || status === 429 || status >= 500;

const mayBeRecorded: Advice = [
  'The request may have been recorded.',
  { verb: 'list-runs', when: 'Before you repeat it', to: 'look for its run' },
];

function failure(
  route: CliRoute,
  { statusCode, body }: Awaited<ReturnType<Post>>,
  problem?: z.infer<typeof refusal>['problem'],
): LockkeeperError {
  const reported = problem && installationError(problem);
  if (reported) return reported.code === 'STORE_UNREACHABLE' ? withHint(reported, ...mayBeRecorded) : reported;
  // API Gateway's own text is not shown: after a signature mismatch it can quote the session token.
  if (statusCode === 403) {
    const needed = `You need execute-api:Invoke on that route: the ${policyNames[route]} policy in docs/guides/deploy.md. If you have it, log in again and check this machine’s clock.`;
    return codedError('AWS_ACCESS', `API Gateway refused POST /cli/${route} (403).`, needed);
  }
  if (statusCode === 404 && (route === 'retire' || route === 'exec'))
    return codedError(
      'STACK_UNKNOWN',
      'The installation is older than this command.',
      'Update it (docs/guides/upgrade.md).',
    );
  const message = `POST /cli/${route} failed: ${statusCode === 0 ? body : `HTTP ${statusCode}`}.`;
  return codedError('STORE_UNREACHABLE', message, ...mayBeRecorded);
}

/** Wraps a problem that the installation reported. A newer installation may use a code that this CLI does not know. */
export const installationError = ({ advice, ...problem }: z.infer<typeof refusal>['problem']): LockkeeperError =>
  new LockkeeperError(
    Object.hasOwn(codes, problem.code)
      ? withAdvice(problem as Problem, ...((advice as Advice | undefined) ?? ownAdviceOf(problem as Problem)))
      : { code: 'INTERNAL', message: `${problem.code}: ${problem.message}` },
  );
