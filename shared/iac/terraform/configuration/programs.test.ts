import { expect, test } from 'vitest';
import { openCheckout } from '../../checkout/checkout.ts';
import { packedFiles } from '../../checkout/tar-file.ts';
import { sourceTree } from '../../checkout/tree.ts';
import { programsOf } from './programs.ts';

function programs(text: string, others: Record<string, string> = {}) {
  const files = Object.entries({ 'root/main.tf': text, ...others });
  const archive = packedFiles(files.map(([path, body]) => ({ path, body: Buffer.from(body) })));
  return programsOf(sourceTree(openCheckout(archive)), 'root');
}

const aws = programs('resource "aws_vpc" "a" {}');

test.each<[string, Record<string, string>?]>([
  ['provider "aws" {}\ndata "aws_region" "a" {}\nresource "terraform_data" "a" {}'],
  ['terraform {\n required_providers {\n aws = {}\n }\n}'],
  ['check "a" {\n data "aws_region" "a" {}\n}'],
  ['', { 'root/more.tf.json': '{"resource":{"aws_eip":{"a":{}}}}' }],
  ['module "m" { source = "../m" }', { 'm/a.tf': 'resource "aws_eip" "a" {}\nmodule "loop" { source = "../root" }' }],
])('%j loads the same as any root with that provider', (text, others) => {
  expect(programs(text, others)).toEqual({ weight: 'heavy', digest: aws.digest });
});

test.each([
  'resource "local_file" "a" {}',
  'provider "aws" {}\nprovider "aws" { alias = "eu" }',
  'module "m" { source = "terraform-aws-modules/vpc/aws" }',
])('%j loads something else', (text) => {
  expect(programs(text)).toEqual({ weight: 'heavy', digest: expect.not.stringContaining(aws.digest as string) });
});

test('a root without providers is tiny', () => {
  expect(programs('resource "terraform_data" "a" {}').weight).toBe('tiny');
});

test.each([
  ['resource "terraform_data" "a" {\n provisioner "local-exec" {}\n}', 'medium'],
  ['data "external" "a" {}', 'heavy'],
  ['resource "aws_vpc" "a" {', 'heavy'],
  ['module "m" { source = "../missing" }', 'heavy'],
])('%j is like no other root', (text, weight) => {
  expect(programs(text)).toEqual({ weight });
});
