import type { StackTool } from '../definition/stack-tool.ts';
import { pulumiEnvironment, versionArgs } from './commands/arguments.ts';
import { detection, findLinks } from './find-stacks.ts';
import { stack } from './op.ts';
import { addProgramFiles, inputsAmong, isYamlProgram, useProgram } from './source.ts';

export const pulumi: StackTool = {
  name: 'pulumi',
  op: stack,
  minimumVersion: '3.229.0',
  defaultVersion: '3.259.0',
  versionFile: '.pulumi.version',
  release: (version, { github }) => ({
    folder: `${github}/pulumi/pulumi/releases/download/v${version}`,
    archive: `pulumi-v${version}-linux-x64.tar.gz`,
    checksums: `pulumi-${version}-checksums.txt`,
    packed: 'tar.gz',
  }),
  versionCall: { args: versionArgs, env: pulumiEnvironment },
  stackParam: 'stack',
  stackVariable: 'PULUMI_STACK',
  takesPolicyBackend: false,
  plansNameState: false,
  address: { pattern: /^urn:pulumi:[^*]+$/, example: 'urn:pulumi:prod::shop::aws:s3/bucket:Bucket::assets' },
  // A URN lists the types of the resource's parents first.
  typesOf: (urn) => (urn.startsWith('urn:pulumi:') ? [urn.split('::')[2]?.split('$').at(-1) ?? ''] : undefined),
  detection: async () => detection,
  findLinks,
  drift: {
    engine: 'pulumi',
    reads: ['refresh'],
    scanRead: 'refresh',
    hasRoot: false,
    reader: async () => (await import('./cli/read-stack.ts')).readPulumi,
    reports: async () => (await import('./cli/reports.ts')).reports,
  },
  source: {
    useRoot: useProgram,
    inputsAmong,
    addWatched: addProgramFiles,
    configuration: /(?:^|\/)Pulumi\.[^/]+$/,
    leftovers: /^\.pulumi$/,
    downloads: ['.pulumi/plugins'],
    takesAnyDownload: isYamlProgram,
  },
  reference: {
    title: 'Pulumi',
    summary:
      'A Pulumi stack, which must exist unless the line sets `create`. Lockkeeper applies the saved plan after checking that a new preview still matches it. The policy supplies `PULUMI_BACKEND_URL`, `PULUMI_ACCESS_TOKEN` and `PULUMI_CONFIG_PASSPHRASE`. Stacks are not rolled back. A destroy empties the stack, unless it had state before Lockkeeper first applied it. Requires Pulumi 3.229.0 or later.',
    testedAgainst: 'Recorded output',
    verified: 'Recorded output of the real tool.',
  },
};
