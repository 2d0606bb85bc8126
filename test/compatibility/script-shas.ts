// The SHA-1 of every released version of the scripts that the trace recognises, oldest first. If you change the code of
// one, add its new SHA here. The trace's tests then demand that the old one is still recognised.

export const BATCH_SHAS = [
  'a95a72dd4db21e70bf71dc63dcdfa9b92204bac0',
  'ce27d42239a81bc670b5c8170d7b6f8963602cbc',
  'e54fc447bbc3dc6827dfddd79fa43cc4a96beacb',
];
export const STEP_SHAS = [
  '6eb97edbaf77335ded5d0d4da5b086eade684f92',
  '6ec7591c6abdc0d1d234aae93edcd5f063662586',
];
export const QUERY_SHAS = [
  '8aba4b075696232104e42198364c3ce14356bd8d',
  '8bbadafbcbaa2d156366ff4be25d9a4890e72f69',
];
