// Sends and receives orders with Qpid Proton C++. See README.md.
#include <proton/connection.hpp>
#include <proton/connection_options.hpp>
#include <proton/container.hpp>
#include <proton/delivery.hpp>
#include <proton/message.hpp>
#include <proton/messaging_handler.hpp>
#include <proton/receiver_options.hpp>
#include <proton/ssl.hpp>
#include <proton/tracker.hpp>

#include <cstdlib>
#include <iostream>
#include <stdexcept>
#include <string>

static proton::connection connect(proton::container& container) {
    proton::connection_options options;
    if (const char* user = std::getenv("AMQP_USER")) options.user(user);
    if (const char* password = std::getenv("AMQP_PASSWORD")) options.password(password);
    if (const char* ca = std::getenv("AMQP_CA")) options.ssl_client_options(proton::ssl_client_options(ca));
    const char* url = std::getenv("AMQP_URL");
    return container.connect(url ? url : "amqp://localhost:5672", options);
}

class Send : public proton::messaging_handler {
    std::string address, line;

    void send_next(proton::sender sender) {
        if (!std::getline(std::cin, line)) return sender.connection().close();
        proton::message order(line);
        order.durable(true);  // otherwise it is non-persistent, and a broker crash loses it
        sender.send(order);
    }

public:
    explicit Send(const std::string& address) : address(address) {}

    void on_container_start(proton::container& container) override { connect(container).open_sender(address); }

    void on_sender_open(proton::sender& sender) override { send_next(sender); }

    void on_tracker_accept(proton::tracker& tracker) override {
        std::cout << "confirmed " << line << std::endl;
        send_next(tracker.sender());
    }

    void on_tracker_reject(proton::tracker&) override { throw std::runtime_error("the broker rejected " + line); }
};

class Receive : public proton::messaging_handler {
    std::string address;
    int left;
    bool has_retried = false;

public:
    Receive(const std::string& address, int count) : address(address), left(count) {}

    void on_container_start(proton::container& container) override {
        auto options = proton::receiver_options().auto_accept(false).credit_window(0);
        connect(container).open_receiver(address, options).add_credit(1);
    }

    void on_message(proton::delivery& delivery, proton::message& order) override {
        auto text = proton::coerce<std::string>(order.body());
        if (text == "busy" && !has_retried) {
            std::cout << "retrying " << text << std::endl;
            has_retried = true;
            delivery.modify();  // this API cannot set delivery-failed, so no attempt counts and there is no back-off
        } else if (text == "invalid") {
            std::cout << "rejected " << text << std::endl;
            delivery.reject();
            left--;
        } else {
            std::cout << "processed " << text << std::endl;
            delivery.accept();
            left--;
        }
        if (left > 0) delivery.receiver().add_credit(1);
        else delivery.connection().close();
    }
};

int main(int argc, char** argv) {
    try {
        if (argc == 3 && std::string(argv[1]) == "send") {
            Send handler(argv[2]);
            proton::container(handler).run();
        } else if (argc == 4 && std::string(argv[1]) == "receive") {
            Receive handler(argv[2], std::stoi(argv[3]));
            proton::container(handler).run();
        } else {
            throw std::invalid_argument("usage: orders send ADDRESS | receive ADDRESS COUNT");
        }
    } catch (const std::exception& error) {
        std::cerr << error.what() << std::endl;
        return 1;
    }
}
