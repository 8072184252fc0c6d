/** Generates docs/contributing/bench/README.md from a benchmark record. */

import { latency, memory } from '../cost/measure.ts';
import { prices } from '../cost/prices.ts';
import { buildModel } from '../domain/builds.ts';
import type { Row } from '../row.ts';
import { type BenchRecord, rowsOf } from './recorded.ts';

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map((_, column) => (column === 0 ? '---' : '---:')), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');

const target = ({ budget, ok }: Row): string => (budget === 'none' ? '' : `${budget}${ok ? '' : ' (missed)'}`);
const label = (text: string): string => text.slice(0, text.indexOf(': '));
const value = (text: string): string => text.slice(text.indexOf(': ') + 2);

/** The rows named `<group>: <case>`. Their details, `<column>: <value>`, become columns. */
function comparison(record: BenchRecord, group: string, heading: string): string {
  const rows = rowsOf(record).filter(({ what }) => label(what) === group);
  const columns = rows[0]?.details.map(label) ?? [];
  const cells = rows.map((row) => [
    value(row.what),
    ...columns.map((_, column) => value(row.details[column] ?? '')),
    row.measured,
    target(row),
  ]);
  return table([heading, ...columns, 'Result', 'Target'], cells);
}

/** Says how, when and where the parts were measured: one sentence for those that agree. */
function measured(record: BenchRecord, ...names: string[]): string {
  const origins = Map.groupBy(names, (name) => {
    const { runs, date, machine } = record.parts[name] ?? {};
    return `${runs === undefined ? '' : ` --runs ${runs}`}\` on ${date}: ${machine}`;
  });
  const only = (same: readonly string[]): string => same.map((name) => `--only ${name}`).join(' ');
  return [...origins].map(([origin, same]) => `Measured with \`${only(same)}${origin}.`).join('\n');
}

/** A section is left out until its part has been recorded. */
const ifRecorded = (record: BenchRecord, part: string, section: string): string => (record.parts[part] ? section : '');

/** The rows are named `GitHub requests: <event>, <plans>`. */
function githubTable(record: BenchRecord): string {
  const rows = record.parts['github']?.rows ?? [];
  const partOf = ({ what }: Row, index: number): string => value(what).split(', ')[index] ?? '';
  const plans = new Set(rows.map((row) => partOf(row, 1)));
  const events = Map.groupBy(rows, (row) => partOf(row, 0));
  const cells = [...events].map(([event, counts]) => [event, ...counts.map((row) => row.measured)]);
  return table(['Requests to', ...plans], cells);
}

function costTable({ costs }: BenchRecord): string {
  const cells = costs
    .filter(({ lines }) => lines === 1_000)
    .map((cost) => [cost.kind === 'gated' ? 'create, with approval' : cost.kind, (cost.dollars * 1_000).toFixed(4)]);
  return table(['Run', '$ per 1,000 lines'], cells);
}

const dollars = (value: number): string => `$${value.toPrecision(6).replace(/\.?0+$/, '')}`;

const pullRequest = (record: BenchRecord): string => `### A pull request

${comparison(record, 'pull request', 'One of 30 roots changed')}

The roots have the AWS provider and a lock file, and were released with the plan that \`lockkeeper init\` writes. Its [\`when_changed\`](../../reference/stacks.md#when_changed) skips 29 of them.
The first plan fills Lockkeeper's provider cache. Terragrunt plans all 30, four at a time, in folders that are already initialized.
${measured(record, 'pull-request')}

`;

const memoryBudget = (record: BenchRecord): string => `## Memory

${comparison(record, 'memory', 'Plan of new roots')}

Each root has the AWS provider, one resource and no lock file. Each plan is its repository's first.
${measured(record, 'memory')}

`;

export const pageOf = (record: BenchRecord): string => `# Benchmarks

Each figure comes from [\`npm run bench\`](#run-the-benchmarks). Times are medians of alternating runs, except that \`pull-request\`, \`memory\`, \`scale\` and \`wide\` run once by default.
Ratios vary by a tenth or more. Memory is the peak of the whole process tree, sampled at least once a second, with shared pages counted once.

## Against Terragrunt

The same roots run through \`lockkeeper\` and \`terragrunt run --all\`, with one Terraform binary and local state files. Each has ten \`terraform_data\` resources.

### With the AWS provider

${comparison(record, 'AWS provider', 'Six roots with a lock file')}

${comparison(record, 'AWS provider, no lock file', 'Six roots without one')}

Each root also has a data source of \`hashicorp/aws\` that calls nothing. The provider comes from a mirror on disk. The rows run in order in one repository.
In the last, each root gains a resource, and Terragrunt runs \`plan -out\`, \`show -json\` and \`apply\`.
${measured(record, 'aws')}

Nearly all the time is Terraform's, which hashes and loads the provider. A hash takes several times as long on a processor without SHA instructions.

- A first apply loads the provider in \`plan\`, \`show\` and \`apply\`. Terragrunt saves no plan, and runs only \`apply\`.
- Plans never use an apply's cache. So in a repository's first plan, one \`init\` hashes the provider twice while the other roots wait.
- Without a lock file nothing is cached, and every job's \`init\` hashes the provider.
- Jobs give Terraform a [larger heap](../../reference/stacks.md#what-a-job-runs), which saves time and costs memory.

${ifRecorded(record, 'pull-request', pullRequest(record))}### Without a provider

${comparison(record, 'against Terragrunt', '20 roots')}

Here Lockkeeper's start-up counts, and so does the \`init\` that every job runs in a fresh checkout, where Terragrunt reuses its folders. The 100 roots have \`when_changed\`; Terragrunt runs them all.
${measured(record, 'terragrunt')}

## Against Helm

${comparison(record, 'against Helm', 'Ten releases')}

One chart with a Deployment, a Service and a Secret is released through \`lockkeeper apply\`, and through a shell loop over \`helm upgrade --install --wait\`.
The API server is on the same machine and pods are ready at once, so this compares only overhead. An install takes five processes per release, because Lockkeeper also packages and renders the chart and checks its objects.
${measured(record, 'helm')}

## Against Terraform

${comparison(record, 'against Terraform', 'Apply')}

Lockkeeper creates \`neon.branch\` lines on a loopback server that takes 100 ms to find a branch and 100 ms to create it, and answers a line's three other requests at once.
Terraform creates \`terraform_data\` resources that each run \`sleep 0.2\`. Both run 50 at a time, and memory is the main process's. This compares overhead; a real provider's rate limits dominate large plans.
${measured(record, 'five-lines', 'terraform')}

At five lines, almost half of the processor time goes to loading modules and building schemas, so two prototypes were compared with the bundle by that time (two series of 15 and 20 alternating runs, on a busy Intel Xeon at 2 GHz with Node.js 26).
Building each schema on first use saved 5 to 8 % and a V8 start-up snapshot 18 to 24 %, and each saves less of the wall time, which includes 0.2 s of waiting for the API.
Neither is used: a snapshot cannot import plugins and fits only the Node.js binary that made it, so a fresh CI runner would spend longer making it than it saves.

${ifRecorded(record, 'memory', memoryBudget(record))}## Large plans

${comparison(record, 'scale', 'Apply of 10,000 lines')}

${comparison(record, 'stacks', 'One stack')}

The lines are those of the comparison with Terraform. The stack's tool only prints generated documents, so its rows show Lockkeeper's own time. Memory is the main process's.
${measured(record, 'scale', 'wide')}

## PostgreSQL

### As the state

${comparison(record, 'PostgreSQL', 'Apply')}

The result is the extra time of a pull request's first apply when each of PostgreSQL's answers takes 20 ms. TLS, which is off here, adds two round trips.
${measured(record, 'postgres')}

### Schema difference

${comparison(record, 'schema difference', '1,000 tables')}

The result is what a job adds to a migration: both [snapshots](../../reference/schema-changes.md#the-schema-difference) over loopback, with their logins, and their comparison.
Each table has ten columns, two indexes, a sequence, a check and 20 rows. Without statistics, the job counts the rows of the 200 largest tables.
${measured(record, 'schema')}

## Cost on AWS

These figures come from counted requests and simulated time. None was measured on AWS.

${costTable(record)}

\`--only cost\` counts runs of 1,000 lines with one resource each. Lambda time is billed at ${memory} GB and assumes
${latency.table} ms per table request, ${latency.queue} ms per message, ${latency.object} ms per object and ${latency.provider} ms per provider request.

Prices are for us-east-1, on demand, without free tier, as of November 2026: DynamoDB ${dollars(prices.write * 1e6)} per million write units and ${dollars(prices.read * 1e6)} per million read units,
SQS ${dollars(prices.queue * 1e6)} per million requests, S3 ${dollars(prices.put * 1e3)} per 1,000 PUT and ${dollars(prices.get * 1e3)} per 1,000 GET, Step Functions ${dollars(prices.transition * 1e3)} per 1,000 transitions, Lambda ${dollars(prices.invocation * 1e6)} per million requests
and ${dollars(prices.gigabyteSecond)} per GB-second. Excluded: storage, CloudWatch, KMS, EventBridge, CodeBuild, data transfer.

### Builds

${comparison(record, 'builds', 'Release of 20 roots')}

\`--only builds\` gives the builds, billed minutes and time with and without [shared builds](../../reference/stacks.md#shared-builds). The result is the larger of the
ratios of builds and of minutes. The real engine runs on a model of CodeBuild: a build starts in ${buildModel.startSeconds} s and has ${buildModel.processors} processors, a job needs one of them for
${buildModel.jobSeconds} s, and the quota is never reached. Each build is billed from its submission to its end, rounded up to a minute.

## GitHub requests

${githubTable(record)}

\`--only github\` counts them at the GitHub simulator, from a push's webhooks until no message is left, with a preview and a production environment. Every invocation
starts with nothing cached. Not counted: the two requests with which a new process gets its token, which GitHub does not charge to the installation.
[GitHub's limits](../../reference/limits.md#githubs-limits) says what costs more.

## Run the benchmarks

Put the tools of \`.ci/tools\` on the \`PATH\`, and set \`PROVIDER_MIRROR\` to its providers. Memory is measured only on Linux.

| \`npm run bench --\` | Effect |
| --- | --- |
| \`--only <part>\` | Measures one part. \`aws\` takes about 35 minutes. \`--help\` lists them all. |
| \`--runs <n>\` | Sets the number of runs per measurement |
| \`--checkout <folder>\` | Measures the CLI of another checkout |
| \`--write\` | Records each measured part with its date and machine, and updates this page |
| \`--check\` | Fails on a missed budget for requests, simulated time or bundle size. [results.json](results.json) has those figures too. |
`;
