const crypto = require("crypto"), fs = require("fs"), http = require("http");

async function main() {
  const sets = {};
  const log = await fs.promises.open("log", "a+");
  await (await fs.promises.open(".")).sync();
  await log.sync();
  for (const [, key, value] of fs.readFileSync("log", "latin1").matchAll(/^(\w+) (\d+);$/gm)) {
    (sets[key] ??= []).push(Number(value));
  }

  http.createServer(async (request, response) => {
    console.log(Date.now(), process.hrtime.bigint(), Math.random(), crypto.randomUUID(), process.memoryUsage().heapUsed);
    if (process.argv[2] !== "n1") {
      return response.writeHead(307, { Location: "http://n1:8080" + request.url }).end();
    }

    const key = request.url.split("/").pop();
    const value = (await request.toArray().catch(() => [])).join("").trim();
    sets[key] ??= [];
    if (value) {
      await log.write(`\n${key} ${value};\n`); // in the thread pool
      await log.sync();
      sets[key].push(Number(value));
    }
    response.end(JSON.stringify(sets[key]));
  }).listen(8080);
}

main();
