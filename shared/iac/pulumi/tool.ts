import type { StackTool } from '../definition/stack-tool.ts';
import { pulumiEnvironment, versionArgs } from './commands.ts';
import { addProgramFiles, inputsAmong, useProgram } from './source.ts';

export const pulumi: StackTool = {
  name: 'pulumi',
  minimumVersion: '3.229.0',
  defaultVersion: '3.259.0',
  versionFile: '.pulumi.version',
  release: (version, { github }) => ({
    folder: `${github}/pulumi/pulumi/releases/download/v${version}`,
    archive: `pulumi-v${version}-linux-x64.tar.gz`,
    checksums: `pulumi-${version}-checksums.txt`,
    packed: 'tar.gz',
  }),
  adapter: 'pulumi',
  versionCall: { args: versionArgs, env: pulumiEnvironment },
  stackVariable: 'PULUMI_STACK',
  takesPolicyBackend: false,
  plansNameState: false,
  address: { pattern: /^urn:pulumi:[^*]+$/, example: 'urn:pulumi:prod::shop::aws:s3/bucket:Bucket::assets' },
  drift: { engine: 'pulumi', reads: ['refresh'], scanRead: 'refresh', hasRoot: false },
  source: { useRoot: useProgram, inputsAmong, addWatched: addProgramFiles },
};
