import type { Tool } from '../../../shared/model/iac/tool-work.ts';

/** Versions installed when none is pinned: the newest that this release of Lockkeeper was tested with. */
export const defaultVersions: Readonly<Record<Tool, string>> = { terraform: '1.11.4', tofu: '1.10.6', terragrunt: '1.0.6', pulumi: '3.259.0' };

/** Base URLs of the official release sites. */
export interface ReleaseSites {
  readonly hashicorp: string;
  readonly github: string;
}

export const releaseSites: ReleaseSites = { hashicorp: 'https://releases.hashicorp.com', github: 'https://github.com' };

/** One release of a tool for Linux on x86. */
export interface Release {
  /** File name of the archive in the checksum list. */
  readonly name: string;
  readonly archive: string;
  readonly checksums: string;
  readonly packed: 'zip' | 'tar.gz' | 'binary';
}

export function releaseOf(tool: Tool, version: string, sites: ReleaseSites): Release {
  switch (tool) {
    case 'terraform':
      return releaseAt(`${sites.hashicorp}/terraform/${version}`, `terraform_${version}_linux_amd64.zip`, `terraform_${version}_SHA256SUMS`, 'zip');
    case 'tofu':
      return releaseAt(
        `${sites.github}/opentofu/opentofu/releases/download/v${version}`,
        `tofu_${version}_linux_amd64.zip`,
        `tofu_${version}_SHA256SUMS`,
        'zip',
      );
    case 'terragrunt':
      return releaseAt(`${sites.github}/gruntwork-io/terragrunt/releases/download/v${version}`, 'terragrunt_linux_amd64', 'SHA256SUMS', 'binary');
    case 'pulumi':
      return releaseAt(
        `${sites.github}/pulumi/pulumi/releases/download/v${version}`,
        `pulumi-v${version}-linux-x64.tar.gz`,
        `pulumi-${version}-checksums.txt`,
        'tar.gz',
      );
  }
}

const releaseAt = (folder: string, name: string, checksums: string, packed: Release['packed']): Release => ({
  name,
  archive: `${folder}/${name}`,
  checksums: `${folder}/${checksums}`,
  packed,
});
