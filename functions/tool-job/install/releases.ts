import type { Tool } from '../../../shared/model/iac/tool-work.ts';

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
      return releaseAt(
        `${sites.hashicorp}/terraform/${version}`,
        `terraform_${version}_linux_amd64.zip`,
        `terraform_${version}_SHA256SUMS`,
        'zip',
      );
    case 'tofu':
      return releaseAt(
        `${sites.github}/opentofu/opentofu/releases/download/v${version}`,
        `tofu_${version}_linux_amd64.zip`,
        `tofu_${version}_SHA256SUMS`,
        'zip',
      );
    case 'terragrunt':
      return releaseAt(
        `${sites.github}/gruntwork-io/terragrunt/releases/download/v${version}`,
        'terragrunt_linux_amd64',
        'SHA256SUMS',
        'binary',
      );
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
