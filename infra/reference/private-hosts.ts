import { policyParts } from '../../shared/policy/schema/file.ts';
import { keyTable, table } from './markdown.ts';

const example = `\`\`\`yaml policy
version: 1
environments:
  production:
    private_hosts:
      - host: vault.corp.example:8200
        addresses: [10.20.0.0/16]
        ca_file: certs/corp-ca.pem
\`\`\``;

const runs = table(
  ['Run', 'A line that calls a private host'],
  [
    ['In an unprotected environment', 'Runs, also for a pull request'],
    ['In a protected one, on the default branch, with a plan file that is committed and pushed', 'Runs'],
    [
      'In a protected one, a plan of what a merge would change',
      'Is planned after the merge, even with `plan_on_pull_request`',
    ],
    ['In a protected one, with an edited plan file or in the scope of a branch or pull request', 'Is refused'],
    ['On an installation', 'Is refused'],
  ],
);

/** A section of `docs/reference/policy.md`. */
export const privateHostsSection = (): string =>
  [
    '### Private hosts',
    'Local and CI runs can call a server on a private network or on the same machine. Its host needs no entry in `http_hosts`.',
    example,
    keyTable(policyParts.privateHost),
    runs,
    [
      '- Each new connection checks every address of the host. A `token_url` on another host or port needs its own entry.',
      '- No range opens a link-local or cloud metadata address, an IPv6 form of one, or a multicast, documentation or reserved address.',
      '- Credentials and `ca_file` need `https://`. For plain `http://`, write the port, as in `status.corp.example:80`.',
      '- Removals need the entry too, so keep it until the host’s resources are gone. While the policy is invalid, they fail.',
      '- With `HTTPS_PROXY`, Lockkeeper resolves the name and gives the proxy the checked address. To connect directly, add the name to `NO_PROXY`.',
      '- A [secret store](secrets.md#external-stores) needs no entry, because no plan can choose its server. If the environment lists the server of `vault://` or `infisical://`, lookups use that entry’s addresses and authority, and fail for an unmerged plan of a protected environment.',
      '- Stacks, commands and the `op` and `doppler` programs make their own connections, which this key does not limit.',
    ].join('\n'),
  ].join('\n\n');
