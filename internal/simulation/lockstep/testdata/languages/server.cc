#include <fcntl.h>
#include <netinet/in.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <map>
#include <mutex>
#include <random>
#include <regex>
#include <string>
#include <thread>

static std::mutex lock;
static std::map<std::string, std::string> sets; // the elements, each after a comma
static int log_fd;

static void serve(int fd, bool is_leader) {
  FILE *input = fdopen(fd, "r");
  char line[1024], path[512];
  while (fgets(line, sizeof line, input) && sscanf(line, "%*s %511s", path) == 1) {
    size_t length = 0;
    while (fgets(line, sizeof line, input) && line[0] != '\r') {
      sscanf(line, "Content-Length: %zu", &length);
    }
    std::string value(length, ' ');
    if (fread(value.data(), 1, length, input) != length) {
      break;
    }
    dprintf(1, "%u %ld %p\n", std::random_device()(), std::chrono::system_clock::now().time_since_epoch().count(), (void *)line);

    std::string key = std::string(path).substr(std::string(path).rfind('/') + 1);
    std::unique_lock held(lock);
    if (is_leader && length > 0) {
      if (dprintf(log_fd, "\n%s %ld;\n", key.c_str(), std::stol(value)) < 0 || fsync(log_fd) != 0) {
        break;
      }
      sets[key] += "," + value;
    }
    std::string text = "[" + sets[key].substr(sets[key].empty() ? 0 : 1) + "]";
    held.unlock();
    dprintf(fd, "HTTP/1.1 %d \r\nLocation: http://n1:8080%s\r\nContent-Length: %zu\r\n\r\n%s", is_leader ? 200 : 307, path, text.size(), text.c_str());
  }
  fclose(input);
}

int main(int, char **arguments) {
  signal(SIGPIPE, SIG_IGN);
  log_fd = open("log", O_CREAT | O_WRONLY | O_APPEND, 0600);
  fsync(open(".", O_RDONLY));
  fsync(log_fd);
  std::ifstream stored("log");
  std::regex record(R"((\w+) (\d+);)");
  std::smatch parts;
  for (std::string line; std::getline(stored, line);) {
    if (std::regex_match(line, parts, record)) {
      sets[parts[1]] += "," + parts[2].str();
    }
  }

  int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{AF_INET, htons(8080)};
  if (bind(listener, (sockaddr *)&address, sizeof address) != 0 || listen(listener, 100) != 0) {
    return 1;
  }
  for (;;) {
    std::thread(serve, accept(listener, nullptr, nullptr), std::string(arguments[1]) == "n1").detach();
  }
}
