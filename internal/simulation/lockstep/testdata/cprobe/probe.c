// This program observes what only programs outside Go can: processes, threads, signals and event descriptors. Like the Go probe, it
// prints one line for each observation. With an argument, it misbehaves in that way instead.
#define _GNU_SOURCE
#include <cpuid.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/membarrier.h>
#include <mntent.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/udp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/sem.h>
#include <sys/sendfile.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <unwind.h>
#include <x86intrin.h>

enum { MILLISECOND = 1000, SETTLE = 50 * MILLISECOND }; // in microseconds

// see prints a result, or the name of the error.
static void see(const char *label, long result) {
	if (result == -1) {
		dprintf(1, "observed %s = %s\n", label, strerrorname_np(errno));
	} else {
		dprintf(1, "observed %s = %ld\n", label, result);
	}
}

static int status_of(pid_t child) {
	int status = 0;
	waitpid(child, &status, 0);
	return status & ~0x80; // whether it has dumped core depends on the host
}

static pthread_t start(void *(*run)(void *), void *argument) {
	pthread_t thread;
	pthread_create(&thread, NULL, run, argument);
	return thread;
}

static volatile sig_atomic_t handled;

static void count_signal(int number) {
	(void)number;
	handled++;
}

static void handle(int number, int flags) {
	struct sigaction action = {.sa_handler = count_signal, .sa_flags = flags};
	sigaction(number, &action, NULL);
	handled = 0;
}

static void alarm_soon(void) {
	struct itimerval soon = {.it_value.tv_usec = SETTLE};
	setitimer(ITIMER_REAL, &soon, NULL);
}

static void *exec_from_thread(void *unused) {
	execl("/bin/sh", "sh", "-c", "exit 9", NULL);
	return unused;
}

static void *exit_later(void *unused) {
	usleep(SETTLE);
	exit(5);
	return unused;
}

static void processes(void) {
	pid_t child = fork();
	if (child == 0) {
		_exit(3);
	}
	see("exit status", status_of(child));
	see("wait without children", wait(NULL));

	char *arguments[] = {"sh", "-c", "cd /tmp && echo 'exit 7' >script && chmod +x script && ./script", NULL};
	posix_spawn(&child, "/bin/sh", NULL, NULL, arguments, environ);
	see("relative script", status_of(child));
	see("missing program", posix_spawn(&child, "/missing", NULL, NULL, arguments, environ));

	if ((child = fork()) == 0) {
		start(exec_from_thread, NULL);
		pause();
	}
	see("exec from a thread", status_of(child));
	if ((child = fork()) == 0) {
		start(exit_later, NULL);
		pthread_exit(NULL);
	}
	see("main thread exits first", status_of(child));
	if ((child = fork()) == 0) {
		start(exit_later, NULL);
		abort();
	}
	see("abort with threads", status_of(child));

	int lifeline[2];
	pipe(lifeline);
	if ((child = fork()) == 0) {
		setpgid(0, 0);
		fork();
		write(lifeline[1], "", 1);
		pause();
	}
	close(lifeline[1]);
	char byte;
	read(lifeline[0], &byte, 1);
	read(lifeline[0], &byte, 1);
	see("running child", waitpid(child, NULL, WNOHANG));
	see("kill a group", kill(-child, SIGKILL));
	see("killed child", status_of(child));
	see("pipe of a killed group", read(lifeline[0], &byte, 1));

	pipe(lifeline);
	if ((child = fork()) == 0) {
		int armed[2];
		pipe(armed);
		if (fork() == 0) {
			prctl(PR_SET_PDEATHSIG, SIGKILL);
			write(armed[1], "", 1);
			pause();
		}
		_exit(read(armed[0], &byte, 1));
	}
	close(lifeline[1]);
	status_of(child);
	see("orphan dies with its parent", read(lifeline[0], &byte, 1));
}

static volatile int flag;

static void *set_flag_later(void *unused) {
	usleep(SETTLE);
	flag = 1;
	return unused;
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static long total;

static void *add_slowly(void *unused) {
	for (int i = 0; i < 20; i++) {
		pthread_mutex_lock(&mutex);
		long before = total;
		usleep(1);
		total = before + 1;
		pthread_mutex_unlock(&mutex);
	}
	return unused;
}

static void threads(void) {
	pthread_t adders[] = {start(add_slowly, NULL), start(add_slowly, NULL), start(add_slowly, NULL)};
	for (int i = 0; i < 3; i++) {
		pthread_join(adders[i], NULL);
	}
	see("sum under a mutex", total);

	pthread_cond_t never = PTHREAD_COND_INITIALIZER;
	struct timespec deadline;
	clock_gettime(CLOCK_REALTIME, &deadline);
	deadline.tv_sec++;
	pthread_mutex_lock(&mutex);
	see("condition timeout", pthread_cond_timedwait(&never, &mutex, &deadline));
	see("wall clock after the timeout", time(NULL) >= deadline.tv_sec);

	pthread_t setter = start(set_flag_later, NULL);
	while (!flag) {
	}
	see("spin until another thread writes", pthread_join(setter, NULL));

	// The registers repeat, but this loop is no spin.
	long left = 100000000;
	asm volatile("1: decq %0; jnz 1b" : "+m"(left));
	see("count in memory", left);

	// The two processes map the semaphore at different addresses.
	int memory = memfd_create("semaphore", 0);
	ftruncate(memory, sizeof(sem_t));
	sem_t *semaphore = mmap(NULL, sizeof(sem_t), PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
	sem_init(semaphore, 1, 0);
	pid_t child = fork();
	if (child == 0) {
		usleep(SETTLE);
		_exit(sem_post(mmap(NULL, sizeof(sem_t), PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0)));
	}
	see("semaphore between processes", sem_wait(semaphore));
	status_of(child);

	int segment = shmget(IPC_PRIVATE, 100, 0600);
	shmat(segment, NULL, 0);
	struct shmid_ds description;
	shmctl(segment, IPC_STAT, &description);
	see("attachments of a segment", (long)description.shm_nattch);
	shmctl(segment, IPC_RMID, NULL);
}

static void *write_later(void *fd) {
	sigset_t all;
	sigfillset(&all);
	pthread_sigmask(SIG_BLOCK, &all, NULL);
	usleep(4 * SETTLE);
	write(*(int *)fd, "", 1);
	return NULL;
}

static void signals(void) {
	int ends[2];
	pipe(ends);
	char byte;

	handle(SIGALRM, 0);
	alarm_soon();
	see("interrupted read", read(ends[0], &byte, 1));
	alarm_soon();
	struct timespec remaining = {.tv_sec = 20};
	see("interrupted sleep", nanosleep(&remaining, &remaining));
	see("remaining sleep", remaining.tv_sec > 10 && remaining.tv_sec < 20);

	handle(SIGALRM, SA_RESTART);
	pthread_t writer = start(write_later, &ends[1]);
	alarm_soon();
	see("restarted read", read(ends[0], &byte, 1));
	pthread_join(writer, NULL);
	alarm_soon();
	see("poll is never restarted", poll(NULL, 0, 20000));
	signal(SIGALRM, SIG_IGN);
	alarm_soon();
	see("ignored signal", poll(NULL, 0, 200));

	sigset_t user, none, current;
	sigemptyset(&none);
	sigemptyset(&user);
	sigaddset(&user, SIGUSR1);
	sigprocmask(SIG_BLOCK, &user, NULL);
	handle(SIGUSR1, SA_RESTART);
	kill(getpid(), SIGUSR1);
	see("handled while blocked", handled);
	see("sigsuspend", sigsuspend(&none));
	raise(SIGUSR1);
	see("ppoll with a mask", ppoll(NULL, 0, NULL, &none));
	sigprocmask(SIG_BLOCK, NULL, &current);
	see("handled while waiting", handled);
	see("mask after waiting", sigismember(&current, SIGUSR1));

	int queue = signalfd(-1, &user, 0);
	pid_t child = fork();
	if (child == 0) {
		usleep(SETTLE);
		_exit(kill(getppid(), SIGUSR1));
	}
	struct signalfd_siginfo received;
	see("signalfd", read(queue, &received, sizeof received));
	see("sender", (pid_t)received.ssi_pid == child);
	status_of(child);

	timer_t timer;
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGUSR1, .sigev_value.sival_int = 42};
	timer_create(CLOCK_MONOTONIC, &event, &timer);
	timer_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 1000 * SETTLE}, NULL);
	siginfo_t info;
	see("POSIX timer", sigwaitinfo(&user, &info));
	see("value of a timer", info.si_value.sival_int);
	see("sigtimedwait", sigtimedwait(&user, NULL, &(struct timespec){.tv_nsec = 1000}));

	close(ends[0]);
	handle(SIGPIPE, 0);
	see("write to a closed pipe", write(ends[1], "", 1));
	see("SIGPIPE", handled);
}

static int ready(int epoll, int milliseconds) {
	struct epoll_event event = {0};
	epoll_wait(epoll, &event, 1, milliseconds);
	return (int)event.events;
}

static void watch(int epoll, int operation, int fd, unsigned events) { epoll_ctl(epoll, operation, fd, &(struct epoll_event){.events = events}); }

static void events(void) {
	int epoll = epoll_create1(0);
	int counter = eventfd(0, EFD_NONBLOCK);
	watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN);
	see("nothing is ready", ready(epoll, 10));
	eventfd_write(counter, 2);
	ready(epoll, 0);
	see("level-triggered again", ready(epoll, 0));

	watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN | EPOLLET);
	see("edge", ready(epoll, 0));
	see("no second edge", ready(epoll, 0));
	eventfd_write(counter, 3);
	see("edge of a write", ready(epoll, 0));

	watch(epoll, EPOLL_CTL_MOD, counter, EPOLLIN | EPOLLONESHOT);
	see("nested epoll", poll(&(struct pollfd){.fd = epoll, .events = POLLIN}, 1, 0));
	ready(epoll, 0);
	eventfd_write(counter, 1);
	see("after one shot", ready(epoll, 0));
	see("added twice", epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &(struct epoll_event){0}));
	see("a file in epoll", epoll_ctl(epoll, EPOLL_CTL_ADD, open("/etc/hosts", O_RDONLY), &(struct epoll_event){0}));
	eventfd_t value;
	eventfd_read(counter, &value);
	see("eventfd", (long)value);
	see("empty eventfd", eventfd_read(counter, &value));

	int timer = timerfd_create(CLOCK_MONOTONIC, 0);
	watch(epoll, EPOLL_CTL_ADD, timer, EPOLLIN);
	timerfd_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 1000000, .it_interval.tv_nsec = 1000000}, NULL);
	see("timerfd", ready(epoll, -1));
	usleep(SETTLE);
	eventfd_read(timer, &value);
	see("expirations add up", value >= 50);
	close(timer);
	see("closed descriptor", ready(epoll, 10));

	int ends[2];
	pipe(ends);
	fd_set readable, writable;
	FD_ZERO(&readable);
	FD_ZERO(&writable);
	FD_SET(ends[0], &readable);
	FD_SET(ends[1], &writable);
	see("select", select(ends[1] + 1, &readable, &writable, NULL, NULL));
	see("sets of select", 2 * FD_ISSET(ends[0], &readable) + FD_ISSET(ends[1], &writable));
	watch(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN);
	close(ends[1]);
	see("hang-up", ready(epoll, 0));
}

// pass sends a descriptor through a pair of sockets, and returns the one that arrives.
static int pass(int pair[2], int fd) {
	char byte = 0;
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof fd)] = {0};
	struct iovec vector = {&byte, 1};
	struct msghdr message = {.msg_iov = &vector, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
	struct cmsghdr *header = CMSG_FIRSTHDR(&message);
	*header = (struct cmsghdr){.cmsg_len = CMSG_LEN(sizeof fd), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
	memcpy(CMSG_DATA(header), &fd, sizeof fd);
	sendmsg(pair[0], &message, 0);
	close(fd);

	recvmsg(pair[1], &message, 0);
	memcpy(&fd, CMSG_DATA(header), sizeof fd);
	return fd;
}

static void sockets(void) {
	int pair[2];
	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	see("fchmod of a socket", fchmod(pair[0], 0770));
	int file = open("/data/passed", O_CREAT | O_RDWR, 0600);
	write(file, "abc", 3);
	file = pass(pair, file);
	see("offset of a passed file", lseek(file, 0, SEEK_CUR));
	see("sendfile", sendfile(pair[0], file, &(off_t){1}, 10));

	char buffer[3];
	pthread_t writer = start(write_later, &pair[0]);
	see("MSG_WAITALL", recv(pair[1], buffer, 3, MSG_WAITALL));
	pthread_join(writer, NULL);
	setsockopt(pair[1], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_usec = SETTLE}, sizeof(struct timeval));
	see("receive timeout", read(pair[1], buffer, 1));
	see("bad address", write(pair[0], (void *)(long)(flag * 8), 1));

	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	bind(listener, (struct sockaddr *)&address, sizeof address);
	listen(listener, 1);
	int client = socket(AF_INET, SOCK_STREAM, 0);
	ioctl(client, FIONBIO, &(int){1});
	see("nonblocking connect", connect(client, (struct sockaddr *)&address, sizeof address));
	poll(&(struct pollfd){.fd = client, .events = POLLOUT}, 1, -1);
	see("second connect", connect(client, (struct sockaddr *)&address, sizeof address));
	see("third connect", connect(client, (struct sockaddr *)&address, sizeof address));
	write(client, "abc", 3);
	see("drain without a buffer", syscall(SYS_recvfrom, accept(listener, NULL, NULL), NULL, 1 << 30, MSG_TRUNC, NULL, NULL));

	struct ifreq request = {.ifr_name = "eth0"};
	ioctl(client, SIOCGIFADDR, &request);
	see("address of eth0", ntohl(((struct sockaddr_in *)&request.ifr_addr)->sin_addr.s_addr));
	struct ifaddrs *interfaces;
	see("getifaddrs", getifaddrs(&interfaces));
}

// conflicts reports whether another process is kept from locking a file.
static int conflicts(const char *path) {
	pid_t child = fork();
	if (child == 0) {
		struct flock lock = {.l_type = F_WRLCK};
		fcntl(open(path, O_RDWR), F_GETLK, &lock);
		_exit(lock.l_type != F_UNLCK && lock.l_pid == getppid());
	}
	return status_of(child) != 0;
}

// is_mounted reports whether a table of mounts lists a directory.
static int is_mounted(const char *table, const char *directory) {
	FILE *file = setmntent(table, "r");
	if (file == NULL) {
		return -1;
	}
	for (struct mntent *entry; (entry = getmntent(file)) != NULL;) {
		if (strcmp(entry->mnt_dir, directory) == 0) {
			return 1;
		}
	}
	return 0;
}

static void files(void) {
	int first = open("locked", O_CREAT | O_RDWR, 0600);
	int second = open("locked", O_RDWR);
	fcntl(first, F_SETLK, &(struct flock){.l_type = F_WRLCK});
	see("own lock", fcntl(second, F_SETLK, &(struct flock){.l_type = F_WRLCK}));
	see("lock of another process", conflicts("locked"));
	close(second);
	see("lock after any close", conflicts("locked"));

	pid_t child = fork();
	if (child == 0) {
		umask(0777);
		_exit(chdir("/tmp"));
	}
	status_of(child);
	struct stat status;
	mkdir("made", 0777);
	stat("/data/made", &status);
	see("own directory and umask", status.st_mode & 0700);

	char path[64], target[64] = {0};
	snprintf(path, sizeof path, "/proc/self/fd/%d", first);
	readlink(path, target, sizeof target - 1);
	see("link of a descriptor", strcmp(target, "/data/locked"));
	int pid = 0;
	fscanf(fopen("/proc/self/stat", "r"), "%d", &pid);
	see("pid in /proc", pid == getpid());
	see("disk in /proc/mounts", is_mounted("/proc/mounts", "/data"));
	see("write to an installed directory", open("/usr/new", O_CREAT | O_WRONLY, 0600));
}

static int pending(int fd) {
	struct pollfd request = {.fd = fd, .events = POLLIN | POLLOUT};
	poll(&request, 1, 0);
	return request.revents;
}

static void named_pipes(void) {
	static char buffer[100000];
	see("mkfifo", mkfifo("fifo", 0600));
	see("mkfifo again", mkfifo("fifo", 0600));
	see("fifo without a reader", open("fifo", O_WRONLY | O_NONBLOCK));
	handle(SIGALRM, 0);
	alarm_soon();
	see("interrupted open of a fifo", open("fifo", O_RDONLY));

	int reader = open("fifo", O_RDONLY | O_NONBLOCK);
	see("events before a writer", pending(reader));
	see("read before a writer", read(reader, buffer, 1));
	int writer = open("fifo", O_WRONLY | O_NONBLOCK | O_CREAT | O_TRUNC, 0600);
	see("empty fifo", read(reader, buffer, 1));
	see("large write to a fifo", write(writer, buffer, sizeof buffer));
	see("full fifo", write(writer, buffer, 1));
	see("events of a full fifo", pending(writer));
	see("seek in a fifo", lseek(reader, 0, SEEK_SET));
	see("capacity of a fifo", fcntl(reader, F_GETPIPE_SZ));
	int size = 0;
	ioctl(reader, FIONREAD, &size);
	see("bytes in a fifo", size);
	struct stat status;
	fstat(reader, &status);
	see("mode of a fifo", status.st_mode);
	close(writer);
	see("events after the last writer", pending(reader));
	writer = open("fifo", O_WRONLY);
	close(reader);
	see("write after the last reader", write(writer, buffer, 1));
	close(writer);

	int both = open("fifo", O_RDWR);
	write(both, "ab", 2);
	see("a closed fifo has lost its data", read(both, buffer, sizeof buffer));
	close(both);

	pid_t child = fork();
	if (child == 0) {
		usleep(SETTLE);
		_exit(write(open("fifo", O_WRONLY), buffer, sizeof buffer) != sizeof buffer);
	}
	see("transfer through a fifo", fread(buffer, 1, sizeof buffer, fopen("fifo", "r")));
	see("writer of a fifo", status_of(child));
}

// proxy_calls observes what nginx and DNS clients do with sockets.
static void proxy_calls(void) {
	int pair[2];
	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	handle(SIGIO, 0);
	see("FIOASYNC", ioctl(pair[0], FIOASYNC, &(int){1}));
	see("O_ASYNC", fcntl(pair[0], F_GETFL) & O_ASYNC);
	write(pair[1], "", 1);
	see("SIGIO without an owner", handled);
	see("F_SETOWN", fcntl(pair[0], F_SETOWN, getpid()));
	write(pair[1], "", 1);
	see("SIGIO for data", handled);
	fcntl(pair[0], F_SETFL, 0);
	write(pair[1], "", 1);
	see("SIGIO without O_ASYNC", handled);

	struct iovec vector = {"abc", 3};
	struct mmsghdr message = {.msg_hdr = {.msg_iov = &vector, .msg_iovlen = 1}}, messages[] = {message, message};
	see("sendmmsg", sendmmsg(pair[1], messages, 2, 0));
	see("length of a message", messages[1].msg_len);
	char buffer[16];
	see("all messages", read(pair[0], buffer, sizeof buffer));

	fcntl(pair[0], F_SETFL, O_ASYNC);
	close(pair[1]);
	see("SIGIO for a hang-up", handled);
}

// feature_probes observes the calls with which Netty finds out what the kernel supports.
static void feature_probes(void) {
	see("sendmmsg without a descriptor", sendmmsg(-1, NULL, 0, 0));
	see("recvmmsg without a descriptor", recvmmsg(-1, NULL, 0, 0, NULL));
	see("UDP_SEGMENT", setsockopt(socket(AF_INET, SOCK_DGRAM, 0), SOL_UDP, UDP_SEGMENT, &(int){512}, sizeof(int)));
}

// noise prints what differs between two real executions.
static void noise(void) {
	unsigned long long hardware = 0, seeded, random;
	unsigned eax, ebx, ecx, edx, core;
	_rdrand64_step(&hardware);
	_rdseed64_step(&seeded);
	__cpuid(1, eax, ebx, ecx, edx);
	getrandom(&random, sizeof random, 0);
	struct stat status;
	stat("/proc/self/stat", &status);
	printf("noise %llx %llx %llx %llx %llx %x %lx %p %p %d %lu %ld %ld\n", hardware, seeded, random, __rdtsc(), __rdtscp(&core), ebx,
	       *(unsigned long *)getauxval(AT_RANDOM), (void *)&status, malloc(1), getpid(), status.st_ino, status.st_mtim.tv_nsec, clock());
}

// generated_random executes rdrand from memory, where no patch reaches it.
static unsigned long generated_random(void) {
	static const char code[] = "\x48\x0f\xc7\xf0\xc3";
	void *memory = mmap(NULL, sizeof code, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	memcpy(memory, code, sizeof code);
	return ((unsigned long (*)(void))memory)();
}

static void *make_calls(void *is_done) {
	for (int i = 0; i < 3000; i++) {
		access("/", F_OK);
	}
	*(volatile int *)is_done = 1;
	return NULL;
}

// wakeful is an event loop that wakes itself until another thread has made 3000 calls. It prints how often.
static void wakeful(void) {
	int events = eventfd(0, 0), rounds = 0;
	volatile int is_done = 0;
	start(make_calls, (void *)&is_done);
	for (eventfd_t value; !is_done; rounds++) {
		eventfd_write(events, 1);
		poll(&(struct pollfd){.fd = events, .events = POLLIN}, 1, -1);
		eventfd_read(events, &value);
	}
	printf("%d rounds\n", rounds);
}

// restless is an event loop that wakes itself for two to three seconds.
static void restless(void) {
	struct pollfd ready = {.fd = eventfd(1, 0), .events = POLLIN};
	time_t end = time(NULL) + 3;
	int rounds = 0;
	for (; time(NULL) < end; rounds++) {
		poll(&ready, 1, -1);
	}
	printf("%d rounds\n", rounds);
}

static pthread_mutex_t other_mutex = PTHREAD_MUTEX_INITIALIZER;

static void *set_flag_after_mutexes(void *unused) {
	usleep(SETTLE);
	pthread_mutex_lock(&mutex);
	pthread_mutex_unlock(&mutex);
	pthread_mutex_lock(&other_mutex);
	pthread_mutex_unlock(&other_mutex);
	flag = 1;
	return unused;
}

// spin_with_mutexes waits in a loop of about 300 instructions. It always holds one of the two mutexes that the awaited thread needs, so
// that thread starves if the loop is always preempted at the same instruction.
static void spin_with_mutexes(void) {
	pthread_t setter = start(set_flag_after_mutexes, NULL);
	pthread_mutex_lock(&mutex);
	while (!flag) {
		pthread_mutex_lock(&other_mutex);
		pthread_mutex_unlock(&mutex);
		asm volatile(".rept 100; nop; .endr");
		pthread_mutex_lock(&mutex);
		pthread_mutex_unlock(&other_mutex);
		asm volatile(".rept 100; nop; .endr");
	}
	pthread_mutex_unlock(&mutex);
	pthread_join(setter, NULL);
	printf("the spin has ended at %llu\n", __rdtsc());
}

// spin_with_exceptions waits for a thread in a loop that throws and counts. Nothing catches the exception, so the unwinder returns.
static void spin_with_exceptions(void) {
	pthread_t setter = start(set_flag_later, NULL);
	while (!flag) {
		_Unwind_RaiseException(&(struct _Unwind_Exception){0});
		total++;
	}
	pthread_join(setter, NULL);
	printf("the spin has ended after %ld exceptions\n", total);
}

static void memory(void) {
	unsigned char resident = 0;
	char *page = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	*page = 1;
	see("mincore", mincore(page, 4096, &resident));
	see("resident", resident & 1);
	munmap(page, 4096);
	see("mincore without a mapping", mincore(page, 4096, &resident));

	see("membarrier query", syscall(SYS_membarrier, MEMBARRIER_CMD_QUERY, 0, 0) & MEMBARRIER_CMD_PRIVATE_EXPEDITED);
	see("membarrier register", syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0));
	see("membarrier", syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0));
}

int main(int count, char **arguments) {
	if (count == 1) {
		processes();
		threads();
		signals();
		events();
		sockets();
		files();
		named_pipes();
		proxy_calls();
		feature_probes();
		memory();
		puts("probe finished");
	} else if (strcmp(arguments[1], "noise") == 0) {
		noise();
	} else if (strcmp(arguments[1], "generated") == 0) {
		// It always has 20 digits. With padding, printf would take another path, and its fstat would be the first call that differs.
		printf("%lu\n", generated_random() | 3UL << 62);
	} else if (strcmp(arguments[1], "wakeful") == 0) {
		wakeful();
	} else if (strcmp(arguments[1], "restless") == 0) {
		restless();
	} else if (strcmp(arguments[1], "spin-with-mutexes") == 0) {
		spin_with_mutexes();
	} else if (strcmp(arguments[1], "spin-with-exceptions") == 0) {
		spin_with_exceptions();
	} else if (strcmp(arguments[1], "semaphore") == 0) {
		return semget(IPC_PRIVATE, 1, 0600) == -1;
	} else {
		for (;;) { // it changes only memory, so its registers repeat
			__asm__ volatile("incq %0" : "+m"(total));
		}
	}
	return 0;
}
