import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { makeRules } from './called-scripts.ts';

test.each([
  'include mk/*.mk',
  '-include $(wildcard ./mk/*.mk) $(EXTRA)',
  '  sinclude $(ROOT)/mk/db.mk',
  'include ../api/mk/$(PART).mk',
  "import 'mk/db.mk'",
])('the rules behind `%s` are followed', (include) => {
  const texts = { 'api/Makefile': include, 'api/mk/db.mk': 'up:\n\tgoose up', 'api/main.go': '', 'web/a.mk': '' };
  const files = Object.entries(texts).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  expect(makeRules(sourceTree({ files, gaps: [] }), 'api', 'make up')).toEqual({
    files: ['api/Makefile', 'api/mk/db.mk'],
    text: 'up:\n\tgoose up',
  });
});
