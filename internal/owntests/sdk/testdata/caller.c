// Calls the library as an SDK does. Its argument is the library's path.
#include <dlfcn.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

int main(int argc, char **argv) {
  void *library = dlopen(argv[argc - 1], RTLD_NOW);
  if (!library) {
    puts(dlerror());
    return 1;
  }
  void (*write_json)(const char *, size_t) = dlsym(library, "fuzz_json_data");
  uint64_t (*get_random)(void) = dlsym(library, "fuzz_get_random");
  size_t (*notify)(size_t) = dlsym(library, "notify_coverage");

  write_json("{\"first\":1} and more", 11);
  write_json("{\"second\":2}", 12);
  return get_random() == get_random() || notify(1) != 0;
}
