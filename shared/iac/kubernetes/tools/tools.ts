import type { StackTool } from '../../definition/stack-tool.ts';
import { release } from './helm-op.ts';
import { manifests } from './manifests-op.ts';

const inCluster = {
  takesPolicyBackend: false,
  plansNameState: true,
  // An object's type is its kind, with and without its group.
  typesOf(address) {
    const [, qualified, kind] = /^(([A-Za-z0-9-]+)(?:\.[a-z0-9.-]+)?)\//.exec(address) ?? [];
    return kind && qualified ? [...new Set([kind, qualified])] : undefined;
  },
  detection: async () => (await import('./cli/find-stacks.ts')).detection,
  // A read needs the line's kubeconfig and the outputs of other lines, which only a scan has.
  drift: { engine: 'kubernetes', reads: ['plan'], scanRead: 'plan', hasRoot: false, reader: null, reports: null },
  source: { useRoot: () => {}, inputsAmong: () => [], leftovers: /^tmpcharts|^Chart\.lock$/ },
} as const satisfies Partial<StackTool>;

export const helm: StackTool = {
  ...inCluster,
  name: 'helm',
  op: release,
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
  reference: {
    title: 'Helm',
    summary:
      'A Helm release, planned with a server-side dry run. The policy must enable `stacks`. See [Kubernetes](../guides/kubernetes.md).',
    testedAgainst: 'Real server (in CI)',
    verified: 'Runs of the real Helm against a real API server, without pods.',
  },
};

export const kubectl: StackTool = {
  ...inCluster,
  name: 'kubectl',
  op: manifests,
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
  reference: {
    title: 'Kubernetes',
    summary:
      'The objects of a folder or a kustomization, applied server-side. Objects that leave the folder are deleted. The policy must enable `stacks`. See [Kubernetes](../guides/kubernetes.md).',
    testedAgainst: 'Real server (in CI)',
    verified: 'Runs of the real kubectl against a real API server, without pods.',
  },
};
