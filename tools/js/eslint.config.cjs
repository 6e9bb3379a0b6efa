// The Makefile sets NODE_PATH, because the packages are in the cache folder.
const js = require("@eslint/js");
const ts = require("typescript-eslint");

module.exports = [
  { ignores: ["client/typescript/dist"] },
  js.configs.recommended,
  ...ts.configs.recommendedTypeChecked.map((config) => ({ ...config, files: ["**/*.ts"] })),
  { files: ["**/*.ts"], languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: process.cwd() } } },
  // tsc knows the names of the browser and of Node, and reports the unknown ones.
  { rules: { "no-undef": "off" } },
];
