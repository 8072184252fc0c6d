import type { StackTool } from '../definition/stack-tool.ts';

const inCluster = {
  takesPolicyBackend: false,
  plansNameState: true,
  drift: { engine: 'kubernetes', reads: ['plan'], scanRead: 'plan', hasRoot: false },
  source: { useRoot: () => {}, inputsAmong: () => [] },
} as const satisfies Partial<StackTool>;

export const helm: StackTool = {
  ...inCluster,
  name: 'helm',
  adapter: 'helm',
  minimumVersion: '4.0.0',
  defaultVersion: '4.2.0',
  versionFile: '.helm-version',
  versionParam: 'helm_version',
  release: (version, sites) => ({
    folder: sites.helm,
    archive: `helm-v${version}-linux-amd64.tar.gz`,
    checksums: `helm-v${version}-linux-amd64.tar.gz.sha256sum`,
    packed: 'tar.gz',
    inside: 'linux-amd64',
  }),
  versionCall: { args: ['version', '--short'], env: {} },
  engines: ['kubectl'],
};

export const kubectl: StackTool = {
  ...inCluster,
  name: 'kubectl',
  adapter: 'kubernetes',
  minimumVersion: '1.30.0',
  defaultVersion: '1.34.3',
  versionFile: '.kubectl-version',
  versionParam: 'kubectl_version',
  release: (version, sites) => ({
    folder: `${sites.kubernetes}/release/v${version}/bin/linux/amd64`,
    archive: 'kubectl',
    checksums: 'kubectl.sha256',
    hasBareChecksum: true,
    packed: 'binary',
  }),
  versionCall: { args: ['version', '--client'], env: {} },
};
