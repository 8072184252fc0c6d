/** Generates docs/contributing/bench from a benchmark record. */
import { buildModel } from '../domain/builds.ts';
import { latency, memory } from './measure.ts';
import { prices } from './prices.ts';
import type { BenchRecord } from './recorded.ts';

type Rows = BenchRecord['rows'];

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map((_, column) => (column === 0 ? '---' : '---:')), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');

const target = ({ budget, ok }: Rows[number]): string => (budget === 'none' ? '' : `${budget}${ok ? '' : ' (missed)'}`);
const label = (text: string): string => text.slice(0, text.indexOf(': '));
const value = (text: string): string => text.slice(text.indexOf(': ') + 2);

/** The rows named `<part>: <case>`. Their details, `<column>: <value>`, become columns. */
function comparison(all: Rows, part: string, heading: string): string {
  const rows = all.filter(({ what }) => label(what) === part);
  const columns = rows[0]?.details.map(label) ?? [];
  const cells = rows.map((row) => [
    value(row.what),
    ...columns.map((_, column) => value(row.details[column] ?? '')),
    row.measured,
    target(row),
  ]);
  return table([heading, ...columns, 'Result', 'Target'], cells);
}

function figures(rows: Rows, names: RegExp): string {
  const cells = rows.filter(({ what }) => names.test(what)).map((row) => [row.what, row.measured, target(row)]);
  return table(['Measurement', 'Result', 'Target'], cells);
}

function costTable({ costs }: BenchRecord): string {
  const cells = costs
    .filter(({ lines }) => lines === 1_000)
    .map((cost) => [
      cost.kind,
      ...[cost.writes, cost.reads, cost.queue, cost.provider].map((count) => count.toFixed(1)),
      (cost.dollars * 1_000).toFixed(4),
    ]);
  return table(['Run', 'Table writes', 'Table reads', 'SQS requests', 'Provider requests', '$ per 1,000 lines'], cells);
}

const dollars = (value: number): string => `$${value.toPrecision(6).replace(/\.?0+$/, '')}`;

/** The contents of docs/contributing/bench, by file name. */
export const pagesOf = (record: BenchRecord): Readonly<Record<string, string>> => ({
  'README.md': `# Benchmarks

Measured on ${record.date}: ${record.machine}, Node.js ${record.node}. [results.json](results.json) has every figure.

## With the AWS provider

${comparison(record.rows, 'AWS provider', 'Six roots with a lock file')}

${comparison(record.rows, 'AWS provider, no lock file', 'Six roots without one')}

The same roots through \`lockkeeper\` and \`terragrunt run --all\`, with one Terraform binary and local state files. Each root has ten \`terraform_data\` resources and a data source
of \`hashicorp/aws\` 6.46.0 that calls nothing. The provider comes from a mirror on disk, so nothing is downloaded. The rows run in order in one repository. In the last, each root gains a resource,
and Terragrunt runs \`plan -out\`, \`show -json\` and \`apply\`. Times are medians of three alternating runs. Memory is the peak of the whole process tree, sampled once a second, with shared pages counted once.

Nearly all the time is Terraform's. Alone, it takes 1.1 s to hash this provider, and 5.7 s for a \`plan\`, or 4.4 s with the [larger heap](../../reference/stacks.md#what-a-job-runs) that jobs give it.
That heap adds about 15 % to a process's memory. Without the processor's SHA instructions, a hash takes several times as long.

- A first apply loads the provider in \`plan\`, \`show\` and \`apply\`. Terragrunt saves no plan, and runs only \`apply\`.
- The plan is the repository's first, and plans never use an apply's cache. So one \`init\` hashes the provider twice while the other roots wait. Terragrunt reuses its folders.
- Without a lock file nothing is cached, and every job's \`init\` hashes the provider: once per root for a plan, and twice with an approval.

Ratios vary by a tenth or more between runs.

## Against Terragrunt

${comparison(record.rows, 'against Terragrunt', 'Terraform roots')}

The same roots through \`lockkeeper\` and \`terragrunt run --all\`, with one Terraform binary and local state files. There are 20 roots of ten \`terraform_data\` resources,
unless a row says otherwise. The provider is \`hashicorp/local\`, from a mirror on disk. The 100 roots have \`when_changed\`; Terragrunt runs them all.
Times are medians of three alternating runs. Memory is the peak of the whole process tree, sampled in a separate run, with shared pages counted once.

The targets are missed because of Lockkeeper's start-up time, and because every job runs \`init\` in a fresh checkout while Terragrunt reuses its folders. In a trace of an unchanged apply, about 30 % of the time
passes before the first \`init\`, while the CLI and the job process load, read git and prepare the run. The 20 \`init\` processes take 20 %, the 20 plans 30 %, and the results and the receipt 20 %.
A first apply runs six processes per root: it also reads the state before and after, and runs \`show\` to check the plan. The longer the tool itself takes, the less this counts.

## Against Helm

${comparison(record.rows, 'against Helm', 'Ten releases')}

One chart with a Deployment, a Service and a Secret, released ten times through \`lockkeeper apply\` and through a shell loop over \`helm upgrade --install --wait\`.
Times are medians of alternating runs. The API server runs on the same machine, and pods are reported ready at once, so this compares only the tools' overhead.

An install misses its target because Lockkeeper starts five processes per release where the loop starts one: it also packages and renders the chart, and checks the objects before it writes.
Start-up adds to that. Lockkeeper releases side by side, while the loop waits for each in turn.
An unchanged release gets no new revision from Lockkeeper, but does from the loop.

## Against Terraform

${comparison(record.rows, 'against Terraform', 'Apply')}

Median wall time and peak resident memory of the main process, in alternating runs from empty state, 50 at a time. Lockkeeper creates
\`neon.branch\` lines on a loopback server that takes 100 ms to find a branch and 100 ms to create it. A line's three other requests are
answered at once, except in the last row. Branches are ready immediately and need no password reset, which is not so at Neon.
Terraform creates \`terraform_data\` resources that each run \`sleep 0.2\`. This compares the tools' overhead; a real provider's rate limits dominate large plans.
Ratios vary by about a tenth between runs.

At 5 lines, start-up explains the rest: in a \`node --cpu-prof\` profile, about 25 % is linking modules, 20 % evaluating them, mostly schemas, and 10 % git.
At 200 lines, waiting for the API takes 0.8 s, and starting and finishing the run about as long. The rest is work per line on one thread, with no single large part:
at 1,000 lines, about 15 % is HTTP, 15 % SQLite with its flushes, and 5 to 10 % masking.

## Start-up and large plans

${comparison(record.rows, 'start-up', 'Command')}

Measured in a checkout with a warm compile cache. \`validate\` reads five lines.

${comparison(record.rows, 'scale', 'Apply of 10,000 lines')}

## State in PostgreSQL

${comparison(record.rows, 'PostgreSQL', 'Apply')}

The result is the extra time of a pull request's first apply, as the preview role, through a proxy that delays each of PostgreSQL's answers by 20 ms.
The lines are those of the comparison with Terraform. TLS, which is off here, adds two round trips. \`--check\` guards the number of requests
that a run makes one after another, in simulated time:

${figures(record.rows, /20 ms per store request/)}

## Schema difference

${comparison(record.rows, 'schema difference', '1,000 tables')}

The time that a job adds to a migration: both [snapshots](../../reference/schema-changes.md#the-schema-difference), each with its login, and their comparison. Times are medians of five runs against
PostgreSQL on loopback, alternating with \`pg_dump --schema-only\` of the same database. Each table has ten columns, two indexes, a sequence, a check and 20 rows.
The migration drops a column and creates a table. Without statistics, the job counts the rows of the 200 largest tables.

## Wide stacks

${figures(record.rows, /^stacks: /)}

Lockkeeper's own time for one stack, locally. The tool only prints generated documents. [results.json](results.json) has the peak memory.

## In an installation

These figures use simulated time, in which only requests take time. None was measured on AWS.

${figures(record.rows, /per table request|^webhook to comment/)}

Scheduling efficiency is the time that the provider requests alone need, divided by the run's time: N lines, L per request, C at a time, in chains of K.

### Builds

${comparison(record.rows, 'builds', 'Release of 20 roots')}

Builds, billed minutes and the time to the result, with and without [shared builds](../../reference/stacks.md#shared-builds). The result is the larger of the
ratios of builds and of minutes. The real engine runs on a model of CodeBuild: a build starts in ${buildModel.startSeconds} s and has ${buildModel.processors} processors, a job needs one of them for
${buildModel.jobSeconds} s, and the quota is never reached. Each build is billed from its submission to its end, rounded up to a minute.

## GitHub requests

${figures(record.rows, /^GitHub requests: /)}

Counted at the GitHub simulator, from a push's webhooks until no message is left, with a preview and a production environment. Every invocation
starts with nothing cached. Not counted: the two requests with which a new process gets its token, which GitHub does not charge to the installation.
[GitHub's limits](../../reference/limits.md#githubs-limits) says what costs more.

## Cost per line

${costTable(record)}

Counted in runs of 1,000 lines with one resource each. *gated* is a create that needs approval. Lambda time is billed at ${memory} GB and assumes
${latency.table} ms per table request, ${latency.queue} ms per message, ${latency.object} ms per object and ${latency.provider} ms per provider request.

Prices are for us-east-1, on demand, without free tier, as of November 2026 (\`test/performance/bench/cost/prices.ts\`): DynamoDB ${dollars(prices.write * 1e6)} per million write units and ${dollars(prices.read * 1e6)} per million read units,
SQS ${dollars(prices.queue * 1e6)} per million requests, S3 ${dollars(prices.put * 1e3)} per 1,000 PUT and ${dollars(prices.get * 1e3)} per 1,000 GET, Step Functions ${dollars(prices.transition * 1e3)} per 1,000 transitions, Lambda ${dollars(prices.invocation * 1e6)} per million requests
and ${dollars(prices.gigabyteSecond)} per GB-second. Excluded: storage, CloudWatch, KMS, EventBridge, CodeBuild, data transfer.

## Run the benchmarks

| \`npm run bench --\` | Measures |
| --- | --- |
| \`--only aws\` | Roots with the AWS provider, in about 35 minutes. Needs the tools of \`.ci/tools\` on the \`PATH\`, and conda-forge's \`terraform-provider-aws\` in \`PROVIDER_MIRROR\`. |
| \`--only terragrunt\` | Terraform roots, in about seven minutes. Needs the tools of \`.ci/tools\` on the \`PATH\`, and \`PROVIDER_MIRROR\`. |
| \`--only helm\` | Helm releases, in about three minutes. Needs the tools of \`.ci/tools\` on the \`PATH\`. |
| \`--only terraform --only start-up --only scale\` | The CLI, in about three minutes. Needs \`terraform\`, and Linux for memory. |
| \`--only postgres\` | State in PostgreSQL, in about a minute. Needs \`postgres\`. |
| \`--only schema\` | The schema difference, in about a minute. Needs \`postgres\`. |
| \`--only terraform --checkout <folder> --runs 1\` | The CLI of another checkout, once |
| \`--check\` | Counts and simulated time; fails on a missed budget |
| \`--write\` | Everything, or the parts named with \`--only\`, and updates this page |
`,
});
