/** Describes the bundled packages: their license texts, which bundling strips, and an SBOM for audits. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import manifest from '../package.json' with { type: 'json' };
import type { BundledPackage } from './bundled-packages.ts';

export function writeNotices(dist: string, packages: readonly BundledPackage[]): void {
  writeFileSync(join(dist, 'THIRD-PARTY-NOTICES.txt'), licenseNotices(packages));
  writeFileSync(join(dist, 'sbom.cdx.json'), JSON.stringify(sbom(dist, packages), null, 2));
}

function licenseNotices(packages: readonly BundledPackage[]): string {
  const title = ({ name, version = '', license = 'see below' }: BundledPackage): string =>
    `${name} ${version} (${license})`;
  const byText = Map.groupBy(packages, ({ folder }) => (folder && readLicenses(folder)) || 'No license file found.');
  const sections = [...byText].map(([text, group]) => `${group.map(title).join('\n')}\n\n${text}\n`);
  return ['Lockkeeper bundles the following packages.\n', ...sections].join(`\n${'-'.repeat(80)}\n`);
}

const readLicenses = (folder: string): string =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /^(licen[cs]e|notice|copying)/i.test(entry.name))
    .map(({ name }) => readFileSync(join(folder, name), 'utf8').trim())
    .join('\n\n');

/** CycloneDX 1.6. Vendored packages are not nested in their hosts, so that a scanner cannot overlook them. */
function sbom(dist: string, packages: readonly BundledPackage[]): object {
  const self = component('application', manifest);
  const components = packages.map((bundled) => ({
    ...component('library', bundled),
    properties: [...bundled.vendoredIn].map((value) => ({ name: 'lockkeeper:vendored-in', value })),
    evidence: {
      occurrences: [...bundled.locations].sort().map((folder) => ({ location: join('dist', relative(dist, folder)) })),
    },
  }));
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: self },
    components,
    dependencies: [{ ref: self.purl, dependsOn: components.map(({ purl }) => purl) }],
  };
}

function component(type: string, { name, version, license }: Pick<BundledPackage, 'name' | 'version' | 'license'>) {
  const purl = `pkg:npm/${name.replace('@', '%40')}${version ? `@${version}` : ''}`;
  return { type, 'bom-ref': purl, name, version, purl, licenses: license ? [{ expression: license }] : [] };
}
